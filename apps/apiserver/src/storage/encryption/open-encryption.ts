import { readTextFile } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import { Counter, Gauge, type Registry } from '@wherry/daemon/metrics';
import type { Storage } from '@wherry/store';
import { runPeriodically } from '../background-tasks.ts';
import { EncryptedStorage } from './encrypted-storage.ts';
import { Transformers } from './transformer.ts';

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

async function read(path: string): Promise<string> {
  try {
    return await readTextFile(path);
  } catch (error) {
    const { message } = error as Error;
    throw new Error(`error opening encryption provider configuration file ${JSON.stringify(path)}: ${message}`, {
      cause: error,
    });
  }
}

async function transformersOf(path: string, text: string): Promise<Transformers> {
  // Loaded on demand, because most clusters have no such file, and the YAML parser has 72 modules.
  const { parseEncryptionConfiguration } = await import('./configuration.ts');
  try {
    return new Transformers(parseEncryptionConfiguration(text));
  } catch (error) {
    const { message } = error as Error;
    throw new Error(`encryption provider configuration file ${JSON.stringify(path)}: ${message}`, { cause: error });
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
