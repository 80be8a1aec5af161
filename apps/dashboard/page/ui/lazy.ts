import { html } from 'htm/preact';
import type { FunctionComponent, VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ErrorNotice, Loading } from './notice.ts';

interface Props {
  /** Imports the component. It is called once, so give `Lazy` another key to show another component. */
  readonly load: () => Promise<FunctionComponent<never>>;
}

/** Shows a component whose module is loaded on demand. All other properties are passed on to it. */
export function Lazy({ load, ...props }: Props): VNode {
  const [loaded, setLoaded] = useState<{ readonly view?: FunctionComponent<never>; readonly error?: Error }>();
  useEffect(() => {
    load().then(
      (view) => setLoaded({ view }),
      (error: Error) => setLoaded({ error }),
    );
  }, []);
  if (loaded === undefined) return html`<${Loading} />`;
  if (loaded.view === undefined) return html`<${ErrorNotice} error=${loaded.error} />`;
  return html`<${loaded.view} ...${props} />`;
}
