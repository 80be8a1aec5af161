import { dirname, isAbsolute, resolve } from 'node:path';
import {
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
  type Resource,
} from '@wherry/api';
import { any, getOwn, list, object, optional, required, string, type Static } from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import { decodeConfiguration, decodeParsedConfiguration } from '../../access/external/configuration-file.ts';

/** The directory with the manifests of one admission plugin. */
interface ManifestSource {
  readonly plugin: string;
  readonly directory: string;
  /** The kinds that the directory may contain. */
  readonly resources: readonly Resource[];
}

interface AdmissionSettings {
  readonly sources: ManifestSource[];
  /** Descriptions of the settings that Wherry lacks. */
  readonly unsupported: string[];
}

const PluginEntry = object('AdmissionPluginConfiguration', {
  name: required(string),
  path: optional(string),
  configuration: optional(any),
});
const AdmissionConfiguration = object('AdmissionConfiguration', { plugins: optional(list(PluginEntry)) });

/** The kind of each plugin's configuration, and the resources of its manifests. */
const plugins = {
  MutatingAdmissionWebhook: { kind: 'WebhookAdmissionConfiguration', resources: [mutatingWebhookConfigurations] },
  ValidatingAdmissionWebhook: { kind: 'WebhookAdmissionConfiguration', resources: [validatingWebhookConfigurations] },
  MutatingAdmissionPolicy: {
    kind: 'MutatingAdmissionPolicyConfiguration',
    resources: [mutatingAdmissionPolicies, mutatingAdmissionPolicyBindings],
  },
  ValidatingAdmissionPolicy: {
    kind: 'ValidatingAdmissionPolicyConfiguration',
    resources: [validatingAdmissionPolicies, validatingAdmissionPolicyBindings],
  },
} as Readonly<Record<string, { kind: string; resources: readonly Resource[] }>>;

/** Reads the file of --admission-control-config-file. @throws {Error} if it is invalid */
export async function readAdmissionConfiguration(path: string): Promise<AdmissionSettings> {
  const settings: AdmissionSettings = { sources: [], unsupported: [] };
  try {
    const { plugins: entries = [] } = decodeConfiguration(await readTextFile(path), AdmissionConfiguration);
    for (const entry of entries) await addPlugin(settings, entry, dirname(path));
  } catch (cause) {
    throw new Error(`failed to read plugin config: ${path}: ${(cause as Error).message}`, { cause });
  }
  return settings;
}

/** @param base the directory to which the path of the entry is relative */
async function addPlugin(
  { sources, unsupported }: AdmissionSettings,
  { name, path = '', configuration }: Static<typeof PluginEntry>,
  base: string,
): Promise<void> {
  if (!configuration && path === '') return;
  const plugin = getOwn(plugins, name);
  if (plugin === undefined) {
    unsupported.push(`a configuration of the plugin ${JSON.stringify(name)}`);
    return;
  }
  const schema = object(plugin.kind, { staticManifestsDir: optional(string), kubeConfigFile: optional(string) });
  const { staticManifestsDir: directory, kubeConfigFile } = configuration
    ? decodeParsedConfiguration(configuration, schema)
    : decodeConfiguration(await readTextFile(resolve(base, path)), schema);
  if (kubeConfigFile) unsupported.push(`kubeConfigFile of the plugin "${name}"`);
  if (!directory) return;
  if (!isAbsolute(directory))
    throw new Error(`staticManifestsDir: Invalid value: ${JSON.stringify(directory)}: must be an absolute file path`);
  if (sources.some((source) => source.plugin === name)) throw new Error(`the plugin "${name}" is configured twice`);
  sources.push({ plugin: name, directory, resources: plugin.resources });
}
