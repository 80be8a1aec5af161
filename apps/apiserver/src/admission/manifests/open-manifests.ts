import type { KubeObject } from '@wherry/apimachinery';
import type { Logger } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';

/** The file of --admission-control-config-file. */
export interface AdmissionConfigOptions {
  readonly path: string;
  /** Interval of checks for changed manifests. */
  readonly reloadMs?: number | undefined;
  /** Whether settings that Wherry lacks give a warning instead of an error. */
  readonly ignoresUnsupported?: boolean | undefined;
}

/** The webhook configurations, admission policies and bindings that the apiserver reads from files (KEP-5793). */
export interface AdmissionManifests {
  /** The objects by the plural of their resource, sorted by name. A reload replaces all lists of its plugin. */
  readonly objects: ReadonlyMap<string, KubeObject[]>;
  /** Applies changes of the manifests until the signal is aborted. */
  keepUpdated(signal: AbortSignal): void;
}

const defaultReloadMs = 5_000;

/**
 * Reads the manifests of an AdmissionConfiguration. The code for this is loaded only if there is one.
 * @throws {Error} for an invalid configuration or manifest
 */
export async function openAdmissionManifests(
  config: AdmissionConfigOptions | undefined,
  { log, metrics }: { readonly log: Logger; readonly metrics: Registry },
): Promise<AdmissionManifests | undefined> {
  if (config === undefined) return undefined;
  const { reloadMetrics, reloadOnChange } = await import('../../access/external/configuration-file.ts');
  const { readAdmissionConfiguration } = await import('./admission-configuration.ts');
  const { parseManifests, readManifestFiles } = await import('./manifest-files.ts');

  const { sources, unsupported } = await readAdmissionConfiguration(config.path);
  if (unsupported.length > 0) {
    if (!config.ignoresUnsupported)
      throw new Error(`${config.path}: Wherry does not support ${unsupported.join(', ')}`);
    log.warn({ path: config.path, settings: unsupported }, 'unsupported admission settings are ignored');
  }

  const objects = new Map<string, KubeObject[]>();
  const countReload = reloadMetrics('manifest_admission', metrics, ['status', 'plugin']);
  const reloaders: ((signal: AbortSignal) => void)[] = [];
  for (const { plugin, directory, resources } of sources) {
    const apply = async (files: string): Promise<void> => {
      const parsed = await parseManifests(files, resources);
      for (const { plural, kind } of resources)
        objects.set(
          plural,
          parsed.filter((object) => object.kind === kind),
        );
    };
    const text = await readManifestFiles(directory);
    await apply(text);
    const file = { path: directory, reloadMs: config.reloadMs ?? defaultReloadMs, log, metrics };
    const count = (status: string): void => countReload(status, plugin);
    const reload = { subject: 'admission', text, apply, count, read: readManifestFiles } as const;
    reloaders.push((signal) => reloadOnChange(file, reload, signal));
  }
  return {
    objects,
    keepUpdated(signal) {
      for (const start of reloaders) start(signal);
    },
  };
}
