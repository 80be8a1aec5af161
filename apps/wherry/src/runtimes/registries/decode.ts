import { isUtf8 } from 'node:buffer';
import { isDeepStrictEqual } from 'node:util';
import { fieldsAt, mapAt, pathOf, switchAt, textAt } from './fields.ts';
import {
  dockerHubServer,
  type Endpoint,
  type HostConfig,
  isDockerHub,
  type Login,
  type Registries,
  type Tls,
} from './registries.ts';

const hostPattern = /^([a-z\d]([a-z\d.-]{0,245}[a-z\d])?|\[[a-f\d:]{2,45}\])(:\d{1,5})?$/i;
const loginPlace = 'put the login into configs, as auth of its host';
const rewriteAlternative =
  "only k3s's own containerd has it. To add a prefix on containerd, use an endpoint such as https://HOST/v2/PREFIX. Otherwise, change the names of the images";

/**
 * Decodes the fields of k3s's registries.yaml. It reads none of the files that they name.
 * @param path the place of the content in a larger file
 * @throws {Error} that names the field, and contains no password
 */
export function decodeRegistries(content: unknown, path = ''): Registries {
  const fields = fieldsAt(content, path, ['mirrors', 'configs'], { auths: loginPlace });
  const mirrors = byHost(fields['mirrors'], pathOf(path, 'mirrors'), decodeMirror);
  const configs = byHost(fields['configs'], pathOf(path, 'configs'), decodeConfig);
  if (configs.get('*')?.login !== undefined)
    throw new Error(
      `${pathOf(path, 'configs')}[*].auth is not supported, because any registry that a pod names would receive the login; replace * with the host of the registry`,
    );
  return { mirrors, configs };
}

function byHost<T>(value: unknown, path: string, decode: (entry: unknown, path: string) => T): Map<string, T> {
  const entries = new Map<string, T>();
  for (const [key, entry] of Object.entries(mapAt(value, path))) {
    const host = hostOfKey(key, path);
    const decoded = decode(entry, `${path}[${host}]`);
    if (entries.has(host) && !isDeepStrictEqual(entries.get(host), decoded))
      throw new Error(`${path} has two different entries for ${host}; merge them`);
    entries.set(host, decoded);
  }
  return entries;
}

function hostOfKey(key: string, path: string): string {
  // k3s's manual has the key https://index.docker.io/v2.
  const host = key.replace(/^https?:\/\//, '').replace(/(\/v[12])?\/?$/, '');
  if (host === '*' || hostPattern.test(host)) return host;
  if (key.includes('@')) throw new Error(`${path}: a name contains a login; ${loginPlace}`);
  const shown = /^[\w.*/-]{0,100}(:\d{1,5}\/[\w./-]{0,100})?$/.test(host) ? JSON.stringify(key) : 'a name';
  throw new Error(
    `${path}: ${shown} is not HOST or HOST:PORT; an entry is for one whole registry, or with "*" for all`,
  );
}

function decodeMirror(entry: unknown, path: string): Endpoint[] {
  const list = fieldsAt(entry, path, ['endpoint'], { rewrite: rewriteAlternative })['endpoint'] ?? [];
  if (!Array.isArray(list)) throw new Error(`${path}.endpoint must be a list of URLs`);
  const endpoints = list.map((value: unknown, index) => decodeEndpoint(value, `${path}.endpoint[${index}]`));
  // containerd ignores a file that has an endpoint twice.
  return [...new Map(endpoints.map((endpoint) => [endpoint.origin + endpoint.path, endpoint])).values()];
}

function decodeEndpoint(value: unknown, path: string): Endpoint {
  const text = textAt(value, path).trim();
  if (text.includes('@')) throw new Error(`${path} contains a login; ${loginPlace}`);
  const full = /^https?:|:\/\//i.test(text) ? text : `${defaultScheme(text)}://${text}`;
  const url = URL.parse(full);
  if (url === null || !/^https?:\/\/[\w.:[\]-]+\/[\w.:~%+/-]*$/.test(url.href))
    throw new Error(`${path} must be of the form https://HOST or http://HOST, with an optional port and path`);
  if (isDockerHub(url.host)) url.host = dockerHubServer;
  const writtenHost = full.split('/')[2] ?? url.host;
  const defaultPort = url.protocol === 'https:' ? '443' : '80';
  const segments = url.pathname.split('/').filter(Boolean);
  return {
    origin: url.origin,
    host: url.host,
    path: `/${segments.join('/') || 'v2'}`,
    names: [...new Set([writtenHost, url.host, `${url.hostname}:${url.port || defaultPort}`])],
  };
}

/** As in k3s, a port other than 443 on the loopback interface means plain HTTP. */
function defaultScheme(address: string): string {
  const port = /^(?:localhost|127(?:\.\d+){3}|\[::1\]):(\d+)/.exec(address)?.[1];
  return port === undefined || port === '443' ? 'https' : 'http';
}

function decodeConfig(entry: unknown, path: string): HostConfig {
  const { auth, tls } = fieldsAt(entry, path, ['auth', 'tls']);
  return { login: decodeLogin(auth, `${path}.auth`), tls: decodeTls(tls, `${path}.tls`) };
}

/** As in containerd, a password has priority over an identity token, and that over `auth`. */
function decodeLogin(value: unknown, path: string): Login | undefined {
  const known = ['username', 'password', 'auth', 'identity_token'];
  const fields = fieldsAt(value, path, known, { identitytoken: 'write identity_token' });
  const text = (name: string): string => textAt(fields[name], `${path}.${name}`);
  const username = text('username');
  const password = text('password');
  const identityToken = text('identity_token');
  const encoded = text('auth');
  if (username !== '' && password !== '') return { username, password };
  if (identityToken !== '') return { username: '', password: '', identityToken };
  if (encoded !== '') return decodeBase64Login(encoded, `${path}.auth`);
  if (username === '' && password === '') return undefined;
  throw new Error(`${path} needs both username and password; put a value that begins with #, & or ! in quotes`);
}

function decodeBase64Login(encoded: string, path: string): Login {
  const bytes = Buffer.from(encoded, 'base64');
  const [, username, password] = /^([^:]+):(.+)$/s.exec(bytes.toString()) ?? [];
  if (/[^\w+/=\s-]/.test(encoded) || !isUtf8(bytes) || username === undefined || password === undefined)
    throw new Error(`${path} must be USERNAME:PASSWORD in base64`);
  return { username, password };
}

function decodeTls(value: unknown, path: string): Tls | undefined {
  const fields = fieldsAt(value, path, ['ca_file', 'cert_file', 'key_file', 'insecure_skip_verify']);
  const fileAt = (name: string): string => {
    const file = textAt(fields[name], `${path}.${name}`);
    if (file !== '' && !file.startsWith('/')) throw new Error(`${path}.${name} must be an absolute path`);
    return file;
  };
  const tls = {
    caFile: fileAt('ca_file'),
    certFile: fileAt('cert_file'),
    keyFile: fileAt('key_file'),
    skipsVerification: switchAt(fields['insecure_skip_verify'], `${path}.insecure_skip_verify`),
  };
  if ((tls.certFile === '') !== (tls.keyFile === '')) throw new Error(`${path} needs both cert_file and key_file`);
  return Object.values(tls).some(Boolean) ? tls : undefined;
}
