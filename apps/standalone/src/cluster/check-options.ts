import { inspect } from 'node:util';
import type { ApiserverOptions } from '@wherry/apiserver';
import { flags as controllerFlags } from '@wherry/controller-manager';
import type { Settings as VerticalAutoscalerSettings } from '@wherry/vertical-pod-autoscaler/settings';
import { presetOf, presets } from '../runtime/presets.ts';
import type { ClusterOptions, NodeOptions } from './options.ts';

type ValueType = 'array' | 'boolean' | 'function' | 'number' | 'object' | 'string';
/** The allowed types of a value. A table stands for an object with these options. */
type Rule = ValueType | RuleTable | readonly (ValueType | RuleTable)[];
interface RuleTable {
  readonly [option: string]: Rule;
}

const nodeRules: Record<keyof NodeOptions, Rule> = {
  annotations: 'object',
  capacity: 'object',
  count: 'number',
  labels: 'object',
  lostAfterMs: 'number',
  namePrefix: 'string',
  pods: 'function',
  restartBackOffMs: 'number',
  taints: 'array',
};

const apiserverRules: Record<keyof ApiserverOptions, Rule> = {
  admissionConfig: 'object',
  advertiseAddress: 'string',
  allowLoopbackNodes: 'boolean',
  auditor: 'object',
  authentication: 'object',
  authorizationMode: 'array',
  bindAddress: 'string',
  capacity: 'object',
  clientCa: 'string',
  compactionIntervalMs: 'number',
  compactionRetentionBytes: 'number',
  compactionRetentionMs: 'number',
  disableAdmissionPlugins: 'array',
  enableAdmissionPlugins: 'array',
  enablePriorityAndFairness: 'boolean',
  eventTtlSeconds: 'number',
  externalAccess: 'object',
  faults: 'object',
  health: 'object',
  isSimulatedAddress: 'function',
  isStoreLeader: 'function',
  kubelet: 'object',
  listen: 'function',
  log: 'object',
  maxMutatingRequestsInFlight: 'number',
  maxRequestsInFlight: 'number',
  metrics: 'object',
  now: 'function',
  openBackend: 'function',
  minRequestTimeoutSeconds: 'number',
  permitPortSharing: 'boolean',
  openSimulated: 'function',
  proxyClient: 'object',
  rejectsOutdatedManagers: 'boolean',
  requestTimeoutMs: 'number',
  securePort: 'number',
  serviceClusterIpRange: 'string',
  serviceNodePortRange: 'string',
  shutdownGraceMs: 'number',
  simulatedLogsPort: 'number',
  storage: 'object',
  storeIdentity: 'function',
  storeReachable: 'function',
  tlsCert: 'string',
  tlsKey: 'string',
  waitForNewDefinitions: 'boolean',
  warningFor: 'function',
  warningsForObject: 'function',
  withoutKubelets: 'boolean',
};

const flagTypes = {
  boolean: 'boolean',
  duration: 'number',
  integer: 'number',
  list: 'array',
  map: 'object',
  string: 'string',
} as const;

const controllerRules: RuleTable = Object.fromEntries(
  Object.entries(controllerFlags).map(([name, flag]) => [
    name === 'controllers' ? 'names' : name,
    flagTypes[flag.type],
  ]),
);

const verticalAutoscalerRules: Record<keyof VerticalAutoscalerSettings, Rule> = {
  minReplicas: 'number',
  podRecommendationMinCpuMillicores: 'number',
  podRecommendationMinMemoryMb: 'number',
  recommenderInterval: 'number',
};

const clusterRules: Record<keyof ClusterOptions, Rule> = {
  apiserver: apiserverRules,
  controllers: ['boolean', controllerRules],
  lifelike: 'boolean',
  log: 'object',
  nodes: ['number', nodeRules],
  port: 'number',
  programs: ['boolean', { images: 'array' }],
  realistic: 'boolean',
  scheduler: ['boolean', 'object'],
  sockets: 'boolean',
  store: ['string', { path: 'string' }],
  verticalAutoscaler: ['boolean', verticalAutoscalerRules],
};

/**
 * Emits a process warning for each option that is unknown or has a wrong type. JavaScript has no compiler that would
 * report them. @throws {TypeError} for an invalid `store`, because a cluster in memory would lose the caller's data
 */
export function checkOptions(options: ClusterOptions): void {
  for (const problem of findProblems(options, clusterRules, ''))
    process.emitWarning(`startCluster(): ${problem}`, { code: 'WHERRY_INVALID_OPTION' });
  const { verticalAutoscaler: autoscaler } = options;
  if (autoscaler && presetOf(options) === presets.plain)
    throw new TypeError('the option "verticalAutoscaler" needs the option "realistic", which provides metrics');
  if (autoscaler && autoscaler !== true && !((autoscaler.recommenderInterval ?? Infinity) >= 1_000))
    throw new TypeError('the option "verticalAutoscaler.recommenderInterval" must be at least 1000 milliseconds');
  if (options.sockets === false && options.port !== undefined) throw new TypeError('the option "port" needs sockets');
  const { store = 'memory' } = options;
  if (store !== 'memory' && typeof store?.path !== 'string')
    throw new TypeError(`the option "store" must be 'memory' or { path }, not ${inspect(store)}`);
}

function findProblems(options: object, rules: RuleTable, prefix: string): string[] {
  return Object.entries(options).flatMap(([name, value]: [string, unknown]) => {
    if (value === undefined) return [];
    if (!Object.hasOwn(rules, name))
      return [`the option "${prefix}${name}" is unknown; use ${Object.keys(rules).join(', ')}`];
    const allowed = [rules[name] ?? []].flat();
    const types = allowed.map((rule) => (typeof rule === 'string' ? rule : 'object'));
    const rule = allowed[types.indexOf(typeOf(value) as ValueType)];
    if (rule === undefined)
      return [`the option "${prefix}${name}" must be of type ${types.join(' or ')}, not ${inspect(value)}`];
    return typeof rule === 'string' ? [] : findProblems(value as object, rule, `${prefix}${name}.`);
  });
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}
