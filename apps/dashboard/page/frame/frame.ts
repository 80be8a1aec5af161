import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { host } from '../client/host.ts';
import { findRoute, routes } from '../routes.ts';
import { linkTo, setQuery, useAddress } from '../state/address.ts';
import { useObject } from '../state/live-list.ts';
import { useMomentOfAddress } from '../state/moment.ts';
import { EmptyState, ErrorNotice, Loading } from '../ui/notice.ts';
import { setTitle } from '../ui/title.ts';
import { Toasts } from '../ui/toast.ts';
import type { View } from '../view.ts';
import { ConnectionNotice } from './connection-notice.ts';
import { Navigation } from './navigation.ts';
import { RunningTask } from './running-task.ts';
import { Toolbar } from './toolbar.ts';

/** The frame of the page, with the navigation, the toolbar and the current view. */
export function Frame(): VNode {
  const isReady = useMomentOfAddress();
  const { path } = useAddress();
  return html`<div class="frame">
    <a class="skip-link" href="#content">Skip to content</a>
    <${Navigation} />
    <div class="page">
      <${Toolbar} />
      <main id="content" tabindex="-1">
        <${ConnectionNotice} />
        <${NamespaceNotice} />
        ${isReady ? html`<${CurrentView} />` : html`<${Loading} />`}
      </main>
      ${path !== '/lessons' && html`<${RunningTask} />`}
    </div>
    <${Toasts} />
  </div>`;
}

/**
 * Shows a message if the selected namespace does not exist. Without the message, the user would only see empty lists.
 */
function NamespaceNotice(): VNode | null {
  const { namespace } = useAddress().query;
  const ref = namespace === undefined ? undefined : { group: '', version: 'v1', plural: 'namespaces', name: namespace };
  const { object, isLoaded, error } = useObject(ref);
  if (namespace === undefined || !isLoaded || object !== undefined || error !== undefined) return null;
  return html`<div class="notice" role="status">
    <p>The namespace <strong>${namespace}</strong> does not exist.</p>
    <button class="button" onClick=${() => setQuery({ namespace: undefined })}>Show all namespaces</button>
  </div>`;
}

/**
 * Loads the modules of common views in advance, so that these views open at once. Errors are ignored here, and reported
 * when the user opens the view.
 */
function preload(): void {
  for (const { load, isCommon = false } of routes) if (isCommon) load().catch(() => undefined);
}

function CurrentView(): VNode {
  const { path } = useAddress();
  const found = findRoute(path);
  const [loaded, setLoaded] = useState<{ readonly path: string; readonly view?: View; readonly error?: Error }>();
  const [attempt, setAttempt] = useState(0);
  const pattern = found?.route.path;
  useLayoutEffect(() => {
    if (found === undefined) return;
    setTitle(found.route.title);
    host.onView?.(found.route.path);
    // The module of a view that the user has left can arrive after that of the next one.
    let isCurrent = true;
    const show = (result: { view: View } | { error: Error }): void => {
      if (isCurrent) setLoaded({ path: found.route.path, ...result });
    };
    found.route.load().then(
      (view) => show({ view }),
      (error: Error) => show({ error }),
    );
    return () => {
      isCurrent = false;
    };
  }, [pattern, attempt]);
  useEffect(() => {
    if (loaded !== undefined) preload();
  }, [loaded !== undefined]);
  if (found === undefined)
    return html`<${EmptyState} title="This page does not exist"><a href=${linkTo('/')}>Go to the overview</a><//>`;
  if (loaded?.path !== pattern) return html`<${Loading} />`;
  if (loaded?.view === undefined)
    return html`<${ErrorNotice} error=${loaded?.error} onRetry=${() => setAttempt(attempt + 1)} />`;
  // The key gives each object a view of its own, without the state of the last one.
  return html`<${loaded.view} key=${path} params=${found.params} />`;
}
