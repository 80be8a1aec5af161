import { host } from '../client/host.ts';
import { createStore, useStore } from './store.ts';
import { userNamespace } from './user-namespace.ts';

/** The address of the page. Filters are kept in its query, so that every view can be shared and opened again. */
export interface Address {
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
}

const store = createStore(readAddress());

export function useAddress(): Address {
  return useStore(store);
}

/** Opens another view. Parameters that apply to all views are kept, unless `path` has them. */
export function navigate(path: string): void {
  host.window.history.pushState(null, '', linkTo(path));
  store.set(readAddress());
  scrollTo(0, 0);
  // The keyboard continues in the new view, not at the link that opened it.
  document.getElementById('content')?.focus({ preventScroll: true });
}

/**
 * Changes the given parameters in the address of the page. Parameters with the value undefined or an empty string are
 * removed.
 */
export function setQuery(changes: Readonly<Record<string, string | undefined>>): void {
  const { path, query } = store.get();
  host.window.history.replaceState(null, '', formatAddress(path, { ...query, ...changes }));
  store.set(readAddress());
}

/** Returns the address of a view, with the parameters that apply to all views: the namespace and the past time. */
export function linkTo(path: string, query: Readonly<Record<string, string | undefined>> = {}): string {
  const { namespace, at } = store.get().query;
  const [pathname = '', search = ''] = path.split('?');
  // Each row of a long table has a link, and most of them have no query.
  const own = search === '' ? {} : Object.fromEntries(new URLSearchParams(search));
  return formatAddress(pathname, { namespace, at, ...own, ...query });
}

/** Lets links within the page change the view without loading the page again. Call it once, at the start. */
export function startNavigation(): void {
  // A link of the playground can change the address while the page loads.
  store.set(readAddress());
  const { name, isLimited } = userNamespace();
  const { token, namespace } = store.get().query;
  // A user who can see all namespaces starts in that of the context, and may leave it.
  const startsInOwn = isLimited || (token !== undefined && name !== 'default');
  // The token of the first address has been used up, and does not belong into the history of the browser.
  setQuery({ token: undefined, namespace: namespace ?? (startsInOwn ? name : undefined) });
  host.window.addEventListener('popstate', () => store.set(readAddress()));
  addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    if (link === null || !isPlain || event.defaultPrevented || link.target !== '' || link.hasAttribute('download'))
      return;
    const href = link.getAttribute('href') ?? '';
    // Links to other sites, and to a part of this view, are left to the browser.
    if (link.origin !== location.origin || !href.startsWith(`${host.linkPrefix}/`)) return;
    event.preventDefault();
    navigate(href.slice(host.linkPrefix.length));
  });
}

function readAddress(): Address {
  const { pathname, search, hash } = host.window.location;
  const [, path = '/', query = ''] = /^#?(\/[^?]*)(.*)/.exec(host.linkPrefix ? hash : pathname + search) ?? [];
  // Links of earlier versions have another name for the lessons.
  return { path: path === '/exercises' ? '/lessons' : path, query: Object.fromEntries(new URLSearchParams(query)) };
}

function formatAddress(path: string, query: Readonly<Record<string, string | undefined>>): string {
  const pairs = Object.entries(query).filter(
    (pair): pair is [string, string] => pair[1] !== undefined && pair[1] !== '',
  );
  return host.linkPrefix + (pairs.length === 0 ? path : `${path}?${new URLSearchParams(pairs).toString()}`);
}
