import { readTextFile } from '@wherry/basics';
import type { ClientConfig, ExecPlugin } from '../client-config.ts';

const tokenCacheMs = 60_000;

/** Creates the request headers with the client's credentials. Expired tokens are renewed. */
export class Credentials {
  readonly #config: ClientConfig;
  #staticHeaders: Readonly<Record<string, string | string[]>>;
  #token = '';
  #expiresAtMs: number;
  #renewal: Promise<void> | undefined;
  #tokenReadAtMs = Number.NEGATIVE_INFINITY;

  constructor(config: ClientConfig) {
    this.#config = config;
    this.#expiresAtMs = config.tokenExpiresAtMs ?? Number.POSITIVE_INFINITY;
    this.#staticHeaders = {
      'user-agent': config.userAgent ?? 'wherry',
      ...authorization(config),
      ...impersonation(config),
    };
  }

  async headers(): Promise<Readonly<Record<string, string | string[]>>> {
    const { tokenFile, exec } = this.#config;
    if (exec !== undefined && this.#expiresAtMs <= Date.now()) return await this.#pluginHeaders(exec);
    if (tokenFile === undefined) return this.#staticHeaders;
    if (performance.now() - this.#tokenReadAtMs > tokenCacheMs) {
      this.#token = (await readTextFile(tokenFile)).trim();
      this.#tokenReadAtMs = performance.now();
    }
    return { ...this.#staticHeaders, authorization: `Bearer ${this.#token}` };
  }

  /** Runs the credential plugin once for all concurrent requests. */
  async #pluginHeaders(exec: ExecPlugin): Promise<Readonly<Record<string, string | string[]>>> {
    this.#renewal ??= this.#renewToken(exec).finally(() => {
      this.#renewal = undefined;
    });
    await this.#renewal;
    return this.#staticHeaders;
  }

  async #renewToken(exec: ExecPlugin): Promise<void> {
    const { runExecPlugin } = await import('./exec-credential.ts');
    const { token, expiresAtMs } = await runExecPlugin(exec, this.#config, { env: process.env, interactive: false });
    this.#expiresAtMs = expiresAtMs ?? Number.POSITIVE_INFINITY;
    if (token !== undefined) this.#staticHeaders = { ...this.#staticHeaders, authorization: `Bearer ${token}` };
  }
}

function authorization(config: ClientConfig): Record<string, string> {
  if (config.token !== undefined) return { authorization: `Bearer ${config.token}` };
  if (config.username === undefined) return {};
  const pair = `${config.username}:${config.password ?? ''}`;
  return { authorization: `Basic ${Buffer.from(pair).toString('base64')}` };
}

function impersonation(config: ClientConfig): Record<string, string | string[]> {
  const impersonated = config.impersonate;
  if (impersonated === undefined) return {};
  const headers: Record<string, string | string[]> = { 'impersonate-user': impersonated.user };
  if (impersonated.uid !== undefined) headers['impersonate-uid'] = impersonated.uid;
  if (impersonated.groups !== undefined && impersonated.groups.length > 0)
    headers['impersonate-group'] = [...impersonated.groups];
  for (const [key, values] of Object.entries(impersonated.extra ?? {})) {
    headers[`impersonate-extra-${encodeURIComponent(key.toLowerCase())}`] = [...values];
  }
  return headers;
}
