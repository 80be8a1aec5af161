import type { Params, View } from './view.ts';

export interface Route {
  readonly path: string;
  readonly title: string;
  /** Whether the view is loaded in advance, because many users open it. */
  readonly isCommon?: boolean;
  load(): Promise<View>;
}

/** All views. The first route whose path matches the address is shown. The module of a view is loaded when it opens. */
export const routes: readonly Route[] = [
  { path: '/', title: 'Overview', load: async () => (await import('./overview/overview.ts')).Overview },
  { path: '/nodes', title: 'Nodes', load: async () => (await import('./nodes/node-list.ts')).NodeList },
  {
    path: '/create',
    title: 'Create objects',
    load: async () => (await import('./create/create-objects.ts')).CreateObjects,
  },
  { path: '/kinds', title: 'All kinds', load: async () => (await import('./kinds/kind-list.ts')).KindList },
  { path: '/picture', title: 'Live picture', load: async () => (await import('./picture/index.ts')).Picture },
  { path: '/tour', title: 'How a pod is born', load: async () => (await import('./tour/index.ts')).Tour },
  { path: '/lessons', title: 'Lessons', load: async () => (await import('./lessons/view/lessons.ts')).Lessons },
  {
    path: '/objects/core/v1/events',
    title: 'Events',
    load: async () => (await import('./events/event-list.ts')).EventList,
  },
  {
    path: '/objects/:group/:version/:plural',
    title: 'Objects',
    isCommon: true,
    load: async () => (await import('./objects/object-list.ts')).ObjectList,
  },
  {
    path: '/objects/:group/:version/:plural/:namespace/:name',
    title: 'Object',
    isCommon: true,
    load: async () => (await import('./details/object-details.ts')).ObjectDetails,
  },
];

/** Finds the view of an address. */
export function findRoute(path: string): { readonly route: Route; readonly params: Params } | undefined {
  for (const route of routes) {
    const params = matchPath(route.path, path);
    if (params !== undefined) return { route, params };
  }
  return undefined;
}

function matchPath(pattern: string, path: string): Params | undefined {
  const names = pattern.split('/');
  const values = path.split('/');
  if (names.length !== values.length) return undefined;
  const params: Record<string, string> = {};
  for (const [index, name] of names.entries()) {
    const value = values[index] ?? '';
    if (name.startsWith(':') && value !== '') params[name.slice(1)] = decode(value);
    else if (name !== value) return undefined;
  }
  return params;
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // The view of a damaged address then reports that nothing has this name.
    return text;
  }
}
