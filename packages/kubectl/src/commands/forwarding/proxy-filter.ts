import { CliError } from '@wherry/command-line';

/** Flags that determine which requests the local proxy accepts. Accepted clients have the user's permissions. */

export interface ProxyFilterFlags {
  readonly 'accept-hosts': string;
  readonly 'accept-paths': string;
  readonly 'reject-methods': string;
  readonly 'reject-paths': string;
}

/**
 * Default values of kubectl. They prevent DNS rebinding, because requests from websites have a different Host header.
 */
export const defaultProxyFilter: ProxyFilterFlags = {
  'accept-hosts': '^localhost$,^127\\.0\\.0\\.1$,^\\[::1\\]$',
  'accept-paths': '^.*',
  'reject-methods': '^$',
  'reject-paths': '^/api/.*/pods/.*/exec,^/api/.*/pods/.*/attach,^/api/.*/nodes/.*/proxy/run',
};

export interface ProxyRequest {
  readonly method: string;
  readonly path: string;
  /** Host header, with or without port. */
  readonly host: string;
}

export type ProxyFilter = (request: ProxyRequest) => boolean;

/** @throws {CliError} if a flag is not a valid regular expression */
export function createProxyFilter(flags: ProxyFilterFlags): ProxyFilter {
  const patterns = (name: keyof ProxyFilterFlags): RegExp[] => {
    // An empty pattern would match, and so reject, every request.
    if (flags[name] === '' && name.startsWith('reject-')) return [];
    return flags[name].split(',').map((text) => {
      try {
        return new RegExp(text);
      } catch {
        throw new CliError(`invalid regular expression for --${name}: ${text}`);
      }
    });
  };
  const [hosts, paths, noMethods, noPaths] = (
    ['accept-hosts', 'accept-paths', 'reject-methods', 'reject-paths'] as const
  ).map(patterns) as [RegExp[], RegExp[], RegExp[], RegExp[]];
  const matchesAny = (list: readonly RegExp[], text: string): boolean => list.some((pattern) => pattern.test(text));
  return ({ method, path: encoded, host }) => {
    const path = decodePath(encoded);
    return (
      path !== undefined &&
      !matchesAny(noPaths, path) &&
      !matchesAny(noMethods, method) &&
      matchesAny(paths, path) &&
      matchesAny(hosts, withoutPort(host))
    );
  };
}

/** Decodes a path like the apiserver, for which `e%78ec` is `exec`. Returns undefined for an invalid escape. */
function decodePath(path: string): string | undefined {
  try {
    return decodeURIComponent(path);
  } catch {
    // The apiserver would reject the path too.
    return undefined;
  }
}

function withoutPort(host: string): string {
  return host.replace(/:\d*$/, '');
}
