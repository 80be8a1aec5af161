/** The host and path of an image, or of a registry in a Docker configuration file. */
export interface RegistryAddress {
  /**
   * Host name, with the port if there is one. For credentials, it can contain `*`, which matches any text without a
   * dot.
   */
  readonly host: string;
  /** Path after the host. It is empty or begins with a slash. */
  readonly path: string;
}

const dockerHub = new Set(['docker.io', 'index.docker.io', 'registry-1.docker.io']);

/**
 * Parses the address of a registry in a Docker configuration file, such as `host:5000/team` or
 * `https://index.docker.io/v1/`.
 */
export function parseRegistryAddress(text: string): RegistryAddress {
  const [, given = '', path = ''] = /^(?:https?:\/\/)?([^/]*)(.*)$/s.exec(text) ?? [];
  const host = normalizeHost(given);
  // The path can begin with the version of the registry's API, such as /v1/. Without a slash at the end, v1 can also be
  // part of an image name. On Docker Hub it cannot, because names there are longer.
  const version = host === 'docker.io' ? /^\/v[12](?=\/|$)/ : /^\/v[12](?=\/)/;
  return { host, path: withoutSlashes(path.replace(version, '')) };
}

/**
 * Splits the name of an image. Its first part is the host if it looks like one. Otherwise, the image is on Docker Hub.
 */
export function parseImageAddress(image: string): RegistryAddress {
  const slash = image.indexOf('/');
  const first = slash === -1 ? '' : image.slice(0, slash);
  const isHost = /[.:A-Z]/.test(first) || first === 'localhost';
  const host = isHost ? normalizeHost(first) : 'docker.io';
  const path = isHost ? image.slice(slash) : `/${image}`;
  // On Docker Hub, images without an owner are in the path "library".
  return { host, path: host === 'docker.io' && path.lastIndexOf('/') === 0 ? `/library${path}` : path };
}

/** Returns the name of an image with its host. Runtimes can shorten the names of images on Docker Hub. */
export function fullImageName(image: string): string {
  const { host, path } = parseImageAddress(image);
  return `${host}${path}`;
}

/** Returns the full name of an image without its tag and digest. */
export function repositoryOf(image: string): string {
  const { host, path } = parseImageAddress(image);
  return `${host}${path.split(/[:@]/, 1)[0]}`;
}

/** Reports whether credentials for this address apply to an image. */
export function matchesRegistryOfImage(address: RegistryAddress, image: string): boolean {
  const { host, path } = parseImageAddress(image);
  return isPathPrefix(address.path, path) && matchesHost(address.host, host);
}

function withoutSlashes(path: string): string {
  let end = path.length;
  while (path[end - 1] === '/') end--;
  return path.slice(0, end);
}

function normalizeHost(host: string): string {
  return dockerHub.has(host) ? 'docker.io' : host;
}

/**
 * Reports whether the prefix matches complete parts of the path: `/team` matches `/team/web` and `/team:1`, but not
 * `/team-b/web`.
 */
function isPathPrefix(prefix: string, path: string): boolean {
  return path.startsWith(prefix) && (prefix === '' || ['', '/', ':', '@'].includes(path.charAt(prefix.length)));
}

function matchesHost(pattern: string, host: string): boolean {
  const wanted = splitHost(pattern);
  const given = splitHost(host);
  if (wanted.port !== given.port || wanted.parts.length !== given.parts.length) return false;
  return wanted.parts.every((part, index) => matchesGlob(part, given.parts[index] ?? ''));
}

function splitHost(host: string): { parts: string[]; port: string } {
  const [name = '', port = ''] = host.split(':', 2);
  return { parts: name.split('.'), port };
}

/**
 * Matches a text against a pattern with `*`, in linear time. No regular expression is used, because a user could write
 * a pattern that takes very long.
 */
function matchesGlob(pattern: string, text: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return pattern === text;
  if (!text.startsWith(first)) return false;
  let end = first.length;
  for (const piece of middle) {
    const at = text.indexOf(piece, end);
    if (at === -1) return false;
    end = at + piece.length;
  }
  return text.length - last.length >= end && text.endsWith(last);
}
