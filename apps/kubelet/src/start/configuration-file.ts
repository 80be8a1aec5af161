import { dirname, resolve } from 'node:path';
import { deepEqual, getOwn, isMap, type JsonMap } from '@wherry/apimachinery';
import { parseDuration } from '@wherry/basics';
import { commonFlags, flagName, parseFlagValue } from '@wherry/daemon';
import { kubeletFlags, type KubeletOptions } from '../options.ts';

const apiVersion = 'kubelet.config.k8s.io/v1beta1';
const kind = 'KubeletConfiguration';
const allFlags = { ...kubeletFlags, ...commonFlags };
type FlagKey = keyof typeof allFlags;

/** Fields of KubeletConfiguration that have the same name as the key of their flag. */
const plainFields: readonly FlagKey[] = [
  'address',
  'allowedUnsafeSysctls',
  'cgroupRoot',
  'clusterDomain',
  'containerLogMaxFiles',
  'containerLogMaxSize',
  'containerRuntimeEndpoint',
  'enableSystemLogHandler',
  'enableSystemLogQuery',
  'evictionHard',
  'evictionMaxPodGracePeriod',
  'evictionMinimumReclaim',
  'evictionPressureTransitionPeriod',
  'evictionSoft',
  'evictionSoftGracePeriod',
  'fileCheckFrequency',
  'healthzBindAddress',
  'healthzPort',
  'imageGCHighThresholdPercent',
  'imageGCLowThresholdPercent',
  'imageMaximumGCAge',
  'imageMinimumGCAge',
  'kubeReserved',
  'maxPods',
  'nodeLeaseDurationSeconds',
  'nodeStatusReportFrequency',
  'nodeStatusUpdateFrequency',
  'podLogsDir',
  'podPidsLimit',
  'port',
  'registerWithTaints',
  'resolvConf',
  'rotateCertificates',
  'runtimeRequestTimeout',
  'seccompDefault',
  'shutdownGracePeriod',
  'shutdownGracePeriodCriticalPods',
  'staticPodPath',
  'streamingConnectionIdleTimeout',
  'systemReserved',
  'tlsCertFile',
  'tlsPrivateKeyFile',
];

const flagsByField = new Map<string, FlagKey>([
  ...plainFields.map((key) => [key, key] as const),
  ['authentication.x509.clientCAFile', 'clientCaFile'],
  ['clusterDNS', 'clusterDns'],
  ['crashLoopBackOff.maxContainerRestartPeriod', 'maxContainerRestartPeriod'],
  ['logging.verbosity', 'v'],
  ['memorySwap.swapBehavior', 'swapBehavior'],
  ['podCIDR', 'podCidr'],
  ['serverTLSBootstrap', 'rotateServerCertificates'],
]);

/** Fields for which Wherry has only one behaviour, with the value that describes it. */
const fixedFields: JsonMap = {
  apiVersion,
  kind,
  'authentication.anonymous.enabled': false,
  'authentication.webhook.enabled': true,
  'authorization.mode': 'Webhook',
  cgroupsPerQOS: true,
  enableServer: true,
  failSwapOn: false,
  makeIPTablesUtilChains: true,
  memoryReservationPolicy: 'None',
  readOnlyPort: 0,
  registerNode: true,
};

const taintEffects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];
/** Objects whose fields are separate settings. */
const sections =
  /^(authentication(\.(anonymous|webhook|x509))?|authorization(\.webhook)?|crashLoopBackOff|logging|memorySwap)$/;
/** As in upstream, relative paths in these settings start at the folder of the file. */
const paths: readonly FlagKey[] = [
  'clientCaFile',
  'podLogsDir',
  'resolvConf',
  'staticPodPath',
  'tlsCertFile',
  'tlsPrivateKeyFile',
];

export interface ConfigurationFile {
  readonly flags: Partial<KubeletOptions>;
  /** One message for each field that has no effect. */
  readonly ignored: readonly string[];
}

/**
 * Converts upstream's KubeletConfiguration to values of flags.
 * @throws {Error} for another kind, and for an invalid value of a setting that Wherry has
 */
export function readConfigurationFile(
  document: unknown,
  path: string,
): { readonly flags: Partial<KubeletOptions>; readonly configuration: ConfigurationFile; readonly tracing?: unknown } {
  if (!isMap(document) || document['apiVersion'] !== apiVersion || document['kind'] !== kind) {
    throw new Error(`expected apiVersion "${apiVersion}" and kind "${kind}"`);
  }
  const flags: Record<string, unknown> = {};
  const ignored: string[] = [];
  const { tracing, ...settings } = document;
  for (const [field, value] of fieldsOf(settings, '')) {
    const key = flagsByField.get(field);
    const fixed = getOwn(fixedFields, field);
    if (key !== undefined) {
      if (!asksForDefault(key, value)) flags[key] = parseField(field, key, value, dirname(path));
    } else if (fixed === undefined) {
      if (!isEmpty(value))
        ignored.push(`${field} is ignored: the field is unknown, or Wherry does not have the setting`);
    } else if (fixed !== value) ignored.push(`${field} is ignored: it is always ${JSON.stringify(fixed)} in Wherry`);
  }
  return {
    flags,
    configuration: { flags, ignored },
    ...(tracing === undefined || tracing === null ? {} : { tracing }),
  };
}

/** Returns a message for each field of the file that has no effect, also because a flag has another value. */
export function configurationWarnings({ flags, ignored }: ConfigurationFile, options: KubeletOptions): string[] {
  const overridden = [...flagsByField].filter(([, key]) => key in flags && !deepEqual(flags[key], options[key]));
  return [
    ...ignored,
    ...overridden.map(([field, key]) => `${field} is ignored: the flag --${flagName(key, allFlags[key])} has priority`),
  ];
}

function* fieldsOf(object: JsonMap, prefix: string): Generator<[field: string, value: unknown]> {
  for (const [name, value] of Object.entries(object)) {
    const field = `${prefix}${name}`;
    if (sections.test(field) && isMap(value)) yield* fieldsOf(value, `${field}.`);
    else if (value !== null) yield [field, value];
  }
}

/** Go writes zero values for fields that are not set, so the files of kubeadm have many of them. */
function asksForDefault(key: FlagKey, value: unknown): boolean {
  if (key === 'shutdownGracePeriod' || key === 'resolvConf' || key === 'staticPodPath') return false;
  if (allFlags[key].type === 'duration') return typeof value === 'string' && parseDuration(value) === 0;
  return value === '' || (value === 0 && ['port', 'maxPods', 'nodeLeaseDurationSeconds'].includes(key));
}

function isEmpty(value: unknown): boolean {
  return value === '0s' || deepEqual(value, {}) || deepEqual(value, []);
}

function parseField(field: string, key: FlagKey, value: unknown, folder: string): unknown {
  try {
    const isTaints = key === 'registerWithTaints' && Array.isArray(value);
    const parsed = parseFlagValue(allFlags[key], isTaints ? value.map(formatTaint) : value);
    return paths.includes(key) && parsed !== '' ? resolve(folder, parsed as string) : parsed;
  } catch (error) {
    throw new Error(`${field}: ${(error as Error).message}`, { cause: error });
  }
}

function formatTaint(taint: unknown): string {
  const { key, value = '', effect } = isMap(taint) ? taint : ({} as JsonMap);
  const isEffect = typeof effect === 'string' && taintEffects.includes(effect);
  if (typeof key !== 'string' || typeof value !== 'string' || !isEffect) {
    throw new Error(`expected a list of taints with a key and one of the effects ${taintEffects.join(', ')}`);
  }
  return `${key}=${value}:${effect}`;
}
