import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { host } from '../client/host.ts';
import { describeError } from '../client/request.ts';
import { useAddress } from '../state/address.ts';
import { lessonKeys } from '../state/lesson-keys.ts';
import { userNamespace } from '../state/user-namespace.ts';

/** Keeps the task of a running lesson in view. The code of the lessons is loaded only if one was started. */
export function RunningTask(): VNode | undefined {
  const { namespace = userNamespace().name } = useAddress().query;
  const [strip, setStrip] = useState<VNode>();
  useEffect(() => {
    if (host.storage.getItem(lessonKeys.id) === null) return;
    import('../lessons/view/task-strip.ts')
      .then(({ loadTaskStrip }) => loadTaskStrip(namespace))
      .then(setStrip, (error: Error) =>
        setStrip(html`<p class="task-strip">Your lesson cannot be shown. ${describeError(error)}</p>`),
      );
  }, []);
  return strip;
}
