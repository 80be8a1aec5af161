import { readFile } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { parseExactJson } from '@wherry/apimachinery';
import { parseDuration } from '@wherry/basics';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import type { ClientConfig, LoadedKubeconfig, RestClient, RestRequest } from '@wherry/client';
import { CliError, throwCollected, UnprefixedError } from './errors.ts';
import type { Io } from './io.ts';
import type { PluginPolicy } from './kuberc/plugin-policy.ts';
import { requestLog } from './request-log.ts';

/** Global flags of the command line. Flags that were not given are undefined. */
export interface ConnectionFlags {
  readonly kubeconfig?: string;
  readonly kuberc?: string;
  readonly context?: string;
  readonly cluster?: string;
  readonly user?: string;
  readonly namespace?: string;
  readonly server?: string;
  readonly token?: string;
  readonly as?: string;
  readonly 'as-group'?: readonly string[];
  readonly 'as-uid'?: string;
  readonly 'as-user-extra'?: readonly string[];
  readonly username?: string;
  readonly password?: string;
  readonly v?: number;
  readonly 'match-server-version'?: boolean;
  readonly 'warnings-as-errors'?: boolean;
  readonly 'insecure-skip-tls-verify'?: boolean;
  readonly 'certificate-authority'?: string;
  readonly 'client-certificate'?: string;
  readonly 'client-key'?: string;
  readonly 'tls-server-name'?: string;
  readonly 'request-timeout'?: string;
  readonly 'proxy-url'?: string;
  /** The policy of the kuberc. It is kept with the flags, so that every session with the same flags obeys it. */
  readonly pluginPolicy?: PluginPolicy | undefined;
}

interface Settings {
  readonly config: ClientConfig;
  readonly namespace: string;
  /** The name of the context, or the flag that replaces its cluster. */
  readonly clusterName: string;
}

/**
 * The connection of a command to the cluster. The kubeconfig and the client are loaded on first use, so that the
 * program starts fast.
 */
export class Session implements AsyncDisposable {
  readonly flags: ConnectionFlags;
  /** Errors after which the command goes on. They are reported at its end. */
  readonly deferredErrors: unknown[] = [];
  readonly #warnings = new Set<string>();
  readonly #io: Io;
  readonly #defaultKubeconfig: ((env: Io['env']) => Promise<string>) | undefined;
  #settings: Promise<Settings> | undefined;
  #client: Promise<RestClient> | undefined;

  constructor(flags: ConnectionFlags, io: Io, defaultKubeconfig?: (env: Io['env']) => Promise<string>) {
    this.flags = flags;
    this.#io = io;
    this.#defaultKubeconfig = defaultKubeconfig;
  }

  /** Signal that is aborted when the user interrupts the command. */
  get signal(): AbortSignal {
    return this.#io.signal;
  }

  async settings(): Promise<Settings> {
    this.#settings ??= this.#load();
    return await this.#settings;
  }

  /** Returns the namespace from --namespace, else from the kubeconfig's context, else `default`. */
  async namespace(): Promise<string> {
    return this.flags.namespace || (await this.settings()).namespace;
  }

  /** Time limit of one request from --request-timeout, or undefined if there is none. */
  get timeoutMs(): number | undefined {
    const text = this.flags['request-timeout'] ?? '0';
    const ms = /^\d+$/.test(text) ? Number(text) * 1000 : parseDuration(text);
    if (ms === undefined)
      throw new CliError(
        `Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a corresponding time unit (e.g. 1s | 2m | 3h)`,
      );
    // A timer with a longer delay would fire at once.
    return ms > 0 ? Math.min(ms, 2 ** 31 - 1) : undefined;
  }

  async client(): Promise<RestClient> {
    this.#client ??= (async () => {
      const [{ RestClient }, { config }] = await Promise.all([import('@wherry/client'), this.settings()]);
      return new RestClient(config, {
        warn: (header) => {
          for (const text of readWarnings(header)) {
            if (!this.#warnings.has(text)) this.#io.stderr.write(`Warning: ${text}\n`);
            this.#warnings.add(text);
          }
        },
        ...requestLog(this.flags.v ?? 0, (line) => this.#io.stderr.write(`${line}\n`)),
      });
    })();
    return await this.#client;
  }

  /** Sends a request with the time limit of --request-timeout. */
  async request<T>(request: RestRequest): Promise<T> {
    const client = await this.client();
    const { headers, body } = await client.raw({
      signal: this.#io.signal,
      timeoutMs: this.timeoutMs ?? Number.POSITIVE_INFINITY,
      ...request,
    });
    const text = body.toString('utf8');
    return (headers['content-type']?.includes('json') ? parseExactJson(text) : text) as T;
  }

  /** Returns the body of a response as it arrives. It fails if it lasts longer than --request-timeout. */
  async stream(request: RestRequest): Promise<Readable> {
    const { signal, timeoutMs } = this;
    const { body } = await (await this.client()).stream({ signal, timeoutMs, ...request });
    const end = (): void => void body.destroy(new CliError('the response did not end within --request-timeout'));
    if (timeoutMs !== undefined) setTimeout(end, timeoutMs).unref();
    return body;
  }

  /** Returns a signal for a watch. As in kubectl, --request-timeout ends it without an error. */
  watchSignal(): AbortSignal {
    const { timeoutMs, signal } = this;
    if (timeoutMs === undefined) return signal;
    const limit = new AbortController();
    setTimeout(() => limit.abort(), timeoutMs).unref();
    return AbortSignal.any([signal, limit.signal]);
  }

  /** @throws {CliError} if --match-server-version is set, and the server has another minor version */
  async checkServerVersion(): Promise<void> {
    if (!this.flags['match-server-version']) return;
    const { gitVersion } = await this.request<{ gitVersion: string }>({ method: 'GET', path: '/version' });
    if (!gitVersion.startsWith(`v${kubernetesVersion.short}.`))
      throw new CliError(`server version (${gitVersion}) differs from client version (v${kubernetesVersion.short})`);
  }

  /** Throws the deferred errors, and one for the warnings with --warnings-as-errors. */
  finish(): void {
    throwCollected(this.deferredErrors);
    const count = this.flags['warnings-as-errors'] ? this.#warnings.size : 0;
    if (count > 0) throw new CliError(`${count} warning${count === 1 ? '' : 's'} received`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // If the client could not be created, the command has already reported the error.
    if (this.#client) await (await this.#client.catch(() => undefined))?.[Symbol.asyncDispose]();
  }

  async #load(path = this.flags.kubeconfig): Promise<Settings> {
    const { loadKubeconfig } = await import('@wherry/client');
    const { flags } = this;
    let loaded: LoadedKubeconfig;
    try {
      loaded = loadKubeconfig({
        path,
        context: flags.context,
        cluster: flags.cluster,
        user: flags.user,
        server: flags.server,
        env: { ...this.#io.env },
      });
    } catch (error) {
      // Without a kubeconfig, kubectl connects to localhost:8080. Users know the resulting error message, so it is
      // kept.
      if (!(error as Error).message.includes('no configuration has been provided')) {
        const unknown = /^context "(.*)" does not exist$/.exec((error as Error).message);
        if (unknown)
          throw new UnprefixedError(
            `Error in configuration: context was not found for specified context: ${unknown[1]}`,
          );
        throw new CliError((error as Error).message.replace(/^error loading config file "[^"]*": (?=stat )/, ''));
      }
      if (!path && this.#defaultKubeconfig) return await this.#load(await this.#defaultKubeconfig(this.#io.env));
      const config = { servers: ['http://localhost:8080'] };
      loaded = { config, namespace: 'default', context: '', raw: {} };
    }
    const config = await this.#withPlugin(await overrideConfig(loaded.config, flags));
    const userAgent = `${this.#io.program ?? 'wherry'}/v${kubernetesVersion.short}`;
    const clusterName = flags.server || flags.cluster || loaded.context;
    return { config: { ...config, userAgent }, namespace: loaded.namespace, clusterName };
  }

  /** Adds the credentials from the kubeconfig's credential plugin, unless the command line contains credentials. */
  async #withPlugin(config: ClientConfig): Promise<ClientConfig> {
    if (config.exec === undefined) return config;
    if (this.flags.token || this.flags['client-certificate']) return { ...config, exec: undefined };
    const { allowedPlugin } = await import('./kuberc/plugin-policy.ts');
    const { pluginPolicy = { type: 'AllowAll' } } = this.flags;
    const exec = { ...config.exec, command: await allowedPlugin(config.exec.command, pluginPolicy, this.#io) };
    const { runExecPlugin } = await import('@wherry/client');
    const { env, stdin, signal } = this.#io;
    try {
      const found = await runExecPlugin(exec, config, { env, interactive: stdin.isTTY === true, signal });
      const { token, cert = config.cert, key = config.key, expiresAtMs: tokenExpiresAtMs } = found;
      return { ...config, exec, token, cert, key, tokenExpiresAtMs };
    } catch (error) {
      throw new CliError((error as Error).message);
    }
  }
}

async function overrideConfig(config: ClientConfig, flags: ConnectionFlags): Promise<ClientConfig> {
  if ((flags['as-group']?.length || flags['as-uid'] || flags['as-user-extra']) && !flags.as) {
    throw new CliError('requesting uid, groups or user-extra for impersonation without impersonating a user');
  }
  const extra = new Map<string, string[]>();
  for (const pair of flags['as-user-extra'] ?? []) {
    const [name = '', value] = pair.split(/=(.*)/s);
    if (value === undefined) throw new CliError(`invalid --as-user-extra ${JSON.stringify(pair)}: expected key=value`);
    extra.set(name, [...(extra.get(name) ?? []), value]);
  }
  const insecure = flags['insecure-skip-tls-verify'];
  const [ca, cert, key] = await Promise.all([
    readPem(flags['certificate-authority']),
    readPem(flags['client-certificate']),
    readPem(flags['client-key']),
  ]);
  return {
    ...config,
    ca: insecure ? undefined : (ca ?? config.ca),
    cert: cert ?? config.cert,
    key: key ?? config.key,
    insecureSkipTlsVerify: insecure ?? config.insecureSkipTlsVerify,
    tlsServerName: flags['tls-server-name'] || config.tlsServerName,
    proxyUrl: flags['proxy-url'] || config.proxyUrl,
    ...(flags.token ? { token: flags.token, tokenFile: undefined } : {}),
    ...(flags.as
      ? {
          impersonate: {
            user: flags.as,
            groups: flags['as-group'] ?? [],
            uid: flags['as-uid'] || undefined,
            extra: Object.fromEntries(extra),
          },
        }
      : {}),
    ...(flags.username && { username: flags.username, password: flags.password }),
  };
}

async function readPem(path: string | undefined): Promise<string | undefined> {
  if (!path) return undefined;
  try {
    return await readFile(path, 'utf8');
  } catch (cause) {
    throw new CliError(`unable to read ${path}: ${(cause as Error).message}`);
  }
}

/** Returns the texts of the `Warning: 299 - "text"` headers of a response. */
function readWarnings(header: string | string[] | undefined): string[] {
  const all = Array.isArray(header) ? header.join(', ') : (header ?? '');
  return [...all.matchAll(/299 \S+ "((?:\\.|[^"\\])*)"/g)].map(([, text = '']) => text.replace(/\\(.)/g, '$1'));
}
