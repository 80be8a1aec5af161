import { readTextFile } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import { Counter, Gauge, type Registry } from '@wherry/daemon/metrics';
import type { Storage } from '@wherry/store';
import { runPeriodically } from '../background-tasks.ts';
import { EncryptedStorage } from './encrypted-storage.ts';
import { Transformers } from './transformer.ts';

const remedy =
  'if the file was lost or damaged, copy it from another control plane or out of a backup (docs/host-files.md), because new keys cannot decrypt stored values';

export interface EncryptionOptions {
  /** File of --encryption-provider-config. If undefined, nothing is encrypted, and encrypted values cannot be read. */
  path: string | undefined;
  /** Interval of checks for a changed file; 0 disables them. */
  reloadMs: number;
  signal: AbortSignal;
  log: Logger;
  metrics: Registry;
}

/**
 * Wraps the store with the encryption that the file configures. If the file changes, it is loaded again. An invalid
 * file is logged and changes nothing.
 * @throws {Error} with a single line if the file is invalid at the start
 */
export async function openEncryption(storage: Storage, options: EncryptionOptions): Promise<EncryptedStorage> {
  const { path, reloadMs, signal, log, metrics } = options;
  const open = (transformers: Transformers): EncryptedStorage =>
    new EncryptedStorage(storage, transformers, (key, why) =>
      log.error({ key, reason: why }, 'stored value cannot be decrypted'),
    );
  if (path === undefined) return open(new Transformers([]));
  let text = await read(path);
  const encrypted = open(await transformersOf(path, text));
  if (reloadMs <= 0) return encrypted;
  const { reloads, lastReload } = reloadMetrics(metrics);
  runPeriodically(reloadMs, 'encryption-config-reload', log, signal, async () => {
    let status = 'failure';
    try {
      const now = await read(path);
      if (now === text) return;
      text = now;
      encrypted.setTransformers(await transformersOf(path, now));
      status = 'success';
      log.info({ path }, 'encryption configuration reloaded');
    } catch (error) {
      // An invalid file is logged once for each content, and an unreadable file in each interval.
      log.error({ err: error }, 'encryption configuration not reloaded');
    }
    reloads.inc({ status });
    lastReload.set({ status }, Date.now() / 1_000);
  });
  return encrypted;
}

/**
 * @param stored values of the store in base64, by their keys
 * @throws {Error} if the file is invalid, or if one of the values cannot be read with it
 */
export async function checkEncryption(
  path: string | undefined,
  stored: Readonly<Record<string, string>>,
): Promise<void> {
  const transformers = path === undefined ? new Transformers([]) : await transformersOf(path, await read(path));
  for (const [key, value] of Object.entries(stored)) {
    const bytes = Buffer.from(value, 'base64');
    try {
      transformers.of(key)?.fromStorage(bytes, key);
    } catch (cause) {
      const [, provider, name] = /^k8s:enc:(\w+):v1:([^:]*):/.exec(bytes.toString('latin1')) ?? [];
      const needed =
        name === undefined
          ? 'the provider identity'
          : `the ${provider} key ${JSON.stringify(name)} with its old secret`;
      const how = path === undefined ? 'without --encryption-provider-config' : `with ${path}`;
      throw new Error(
        `the stored value ${JSON.stringify(key)} would be unreadable ${how}. It needs ${needed} until it is rewritten; see docs/encryption-at-rest.md`,
        { cause },
      );
    }
  }
}

async function read(path: string): Promise<string> {
  try {
    return await readTextFile(path);
  } catch (error) {
    const { message } = error as Error;
    throw new Error(
      `error opening encryption provider configuration file ${JSON.stringify(path)}: ${message}; ${remedy}`,
      {
        cause: error,
      },
    );
  }
}

async function transformersOf(path: string, text: string): Promise<Transformers> {
  // Loaded on demand, because most clusters have no such file, and the YAML parser has 72 modules.
  const { parseEncryptionConfiguration } = await import('./configuration.ts');
  try {
    return new Transformers(parseEncryptionConfiguration(text));
  } catch (error) {
    const { message } = error as Error;
    throw new Error(`encryption provider configuration file ${JSON.stringify(path)}: ${message}; ${remedy}`, {
      cause: error,
    });
  }
}

function reloadMetrics(metrics: Registry): { reloads: Counter; lastReload: Gauge } {
  const prefix = 'apiserver_encryption_config_controller_automatic_reload';
  const more = { labelNames: ['status'], registers: [metrics] };
  return {
    reloads: new Counter({ name: `${prefix}s_total`, help: 'Reloads of the encryption configuration.', ...more }),
    lastReload: new Gauge({
      name: `${prefix}_last_timestamp_seconds`,
      help: 'When the encryption configuration was last reloaded.',
      ...more,
    }),
  };
}
