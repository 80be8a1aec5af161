import * as api from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Random } from '../../world/random.ts';

/** A kind that the simulated user creates, changes and deletes. */
export interface Kind {
  readonly resource: api.Resource;
  /** The kinds that controllers write because of this one. Faults are aimed at them. */
  readonly related: readonly api.Resource[];
  /** Returns the fields of a new object. */
  create(random: Random, name: string): object;
  /** Returns merge patches, of which one is chosen. */
  changes(random: Random): object[];
}

/** There are few names, so that they are used again. */
export const names = ['x', 'y'];

const { pods, replicaSets, controllerRevisions, jobs, nodes } = api;
const { persistentVolumeClaims: claims, persistentVolumes: volumes } = api;
const scale = (random: Random) => ({ spec: { replicas: random.below(5) } });
const rollOut = (random: Random) => ({
  spec: { template: { metadata: { annotations: { v: `${random.below(3)}` } } } },
});
const suspend = (random: Random) => ({ spec: { suspend: random.chance(0.5) } });
const tier = (random: Random) => ({ tier: random.pick(names) });
const relabel = (random: Random) => [{ metadata: { labels: tier(random) } }];
const sometimes = <T>(random: Random, value: T, chance = 0.3) => (random.chance(chance) ? value : undefined);
const hard = (random: Random) => ({
  spec: { hard: { pods: `${1 + random.below(6)}`, 'requests.cpu': '6', services: '1' } },
});

/** Kinds that create pods. */
export const workloads: readonly Kind[] = [
  kind(api.deployments, [replicaSets, pods], deployment, (random) => [
    scale(random),
    rollOut(random),
    rollOut(random),
    { spec: { paused: random.chance(0.5) } },
  ]),
  kind(
    replicaSets,
    [pods],
    (random, name) => ({ spec: replicated(random, 'rs', name) }),
    (random) => [scale(random)],
  ),
  kind(
    api.replicationControllers,
    [pods],
    (random, name) => ({ spec: { ...replicated(random, 'rc', name), selector: undefined } }),
    (random) => [scale(random)],
  ),
  kind(api.statefulSets, [pods, claims, controllerRevisions], statefulSet, (random) => [
    scale(random),
    rollOut(random),
  ]),
  kind(api.daemonSets, [pods, nodes, controllerRevisions], daemonSet, (random) => [rollOut(random)]),
  kind(jobs, [pods], job, (random) => [suspend(random), { spec: { parallelism: 1 + random.below(3) } }]),
  kind(api.cronJobs, [jobs, pods], cronJob, (random) => [suspend(random)]),
  kind(pods, [nodes, claims], (random, name) => podTemplate(random, 'pod', name), relabel),
];

/** Kinds that select, limit or serve pods, in the groups that a run uses together. */
export const companions: readonly (readonly Kind[])[] = [
  [
    kind(api.services, [api.endpointSlices, api.endpoints, pods], service, (random) => [
      { spec: { selector: tier(random) } },
    ]),
  ],
  [kind(api.resourceQuotas, [pods], hard, (random) => [hard(random)])],
  [kind(api.podDisruptionBudgets, [pods], budget, (random) => [{ spec: { selector: { matchLabels: tier(random) } } }])],
  [
    kind(claims, [volumes, pods], (random) => ({ spec: claimSpec(random.pick(['static', 'late', 'local'])) }), relabel),
    kind(volumes, [claims, api.volumeAttachments], volume, relabel),
    kind(pods, [claims, volumes, api.volumeAttachments], podWithClaim, relabel),
  ],
  [
    kind(api.horizontalPodAutoscalers, [api.deployments], autoscaler, (random) => [
      { spec: { maxReplicas: 2 + random.below(2) } },
    ]),
  ],
  // These nodes have no kubelet, and get their range of addresses from a controller.
  [kind(nodes, [], () => ({}), relabel)],
];

/** The objects that exist from the start. */
export const fixtures = [
  [api.priorityClasses, { metadata: { name: 'high' }, value: 1_000 }],
  [api.storageClasses, storageClass('static', 'kubernetes.io/no-provisioner', 'Immediate')],
  [api.storageClasses, storageClass('late', 'kubernetes.io/no-provisioner', 'WaitForFirstConsumer')],
  [api.storageClasses, storageClass('local', api.localPath.provisioner, 'WaitForFirstConsumer')],
  [api.namespaces, { metadata: { name: 'a' } }],
] as [api.Resource, KubeObject][];

function kind(resource: object, related: object[], create: Kind['create'], changes: Kind['changes']): Kind {
  return { resource, related, create, changes } as Kind;
}

function podTemplate(random: Random, prefix: string, name: string, exit?: object) {
  const labels = { app: `${prefix}-${name}`, tier: name };
  const behaviour = { readyAfterMs: random.pick([0, 0, 3_000]), stop: { afterMs: random.pick([0, 500, 8_000]) }, exit };
  const ephemeral = { volumeClaimTemplate: { spec: claimSpec('local') } };
  const apart = [{ labelSelector: { matchLabels: { app: labels.app } }, topologyKey: 'kubernetes.io/hostname' }];
  const lostNode = {
    key: 'node.kubernetes.io/unreachable',
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 10,
  };
  const resources = { requests: { cpu: random.pick(['100m', '100m', '1', '3']) } };
  const spec = {
    containers: [
      { name: 'c', image: 'i', resources, ports: sometimes(random, [{ containerPort: 80, hostPort: 80 }], 0.08) },
    ],
    restartPolicy: exit && 'Never',
    priorityClassName: sometimes(random, 'high', 0.2),
    nodeSelector: sometimes(random, { pool: 'main' }),
    tolerations: sometimes(random, [lostNode], 0.5),
    volumes: sometimes(random, [{ name: 'v', ephemeral }], 0.15),
    affinity: sometimes(random, { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } }, 0.08),
  };
  return { metadata: { labels, annotations: { 'simulated.wherry.io/behaviour': JSON.stringify(behaviour) } }, spec };
}

function podWithClaim(random: Random, name: string): object {
  const { metadata, spec } = podTemplate(random, 'pod', name);
  return {
    metadata,
    spec: { ...spec, volumes: [{ name: 'v', persistentVolumeClaim: { claimName: random.pick(names) } }] },
  };
}

function replicated(random: Random, prefix: string, name: string) {
  const template = podTemplate(random, prefix, name);
  const selector = { matchLabels: { app: template.metadata.labels.app } };
  return { replicas: 1 + random.below(4), minReadySeconds: sometimes(random, 5), selector, template };
}

function deployment(random: Random, name: string): object {
  const maxSurge = random.below(3);
  const rollingUpdate = { maxSurge, maxUnavailable: maxSurge === 0 ? 1 : random.below(2) };
  const strategy = random.chance(0.2) ? { type: 'Recreate' } : { rollingUpdate };
  const limits = { progressDeadlineSeconds: 40, revisionHistoryLimit: random.below(3) };
  return { spec: { strategy, ...limits, ...replicated(random, 'deployment', name) } };
}

function statefulSet(random: Random, name: string): object {
  const whenDeleted = random.pick(['Retain', 'Delete']);
  const whenScaled = random.pick(['Retain', 'Delete']);
  const storage = {
    persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec('local') }],
  };
  const podManagementPolicy = random.pick(['OrderedReady', 'Parallel']);
  return { spec: { podManagementPolicy, ...sometimes(random, storage, 0.6), ...replicated(random, 'sts', name) } };
}

function daemonSet(random: Random, name: string): object {
  const updateStrategy = sometimes(random, { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } });
  return { spec: { updateStrategy, ...replicated(random, 'ds', name), replicas: undefined } };
}

function job(random: Random, name: string): object {
  const exit = { code: random.chance(0.2) ? 1 : 0, afterMs: random.pick([0, 2_000, 25_000]) };
  const spec = {
    completions: 1 + random.below(4),
    parallelism: 1 + random.below(3),
    completionMode: sometimes(random, 'Indexed', 0.5),
    backoffLimit: random.below(3),
    podReplacementPolicy: sometimes(random, 'Failed'),
    activeDeadlineSeconds: sometimes(random, 40, 0.15),
    ttlSecondsAfterFinished: sometimes(random, random.pick([0, 20])),
  };
  return { spec: { ...spec, template: podTemplate(random, 'job', name, exit) } };
}

function cronJob(random: Random, name: string): object {
  const concurrencyPolicy = random.pick(['Allow', 'Forbid', 'Replace']);
  const successfulJobsHistoryLimit = random.below(3);
  return {
    spec: { schedule: '* * * * *', concurrencyPolicy, successfulJobsHistoryLimit, jobTemplate: job(random, name) },
  };
}

function service(random: Random): object {
  const type = random.pick([{}, { type: 'NodePort' }, { clusterIP: 'None' }]);
  return { spec: { ...type, selector: tier(random), ports: [{ port: 80 }] } };
}

function budget(random: Random): object {
  return { spec: { minAvailable: random.below(3), selector: { matchLabels: tier(random) } } };
}

function autoscaler(_random: Random, name: string): object {
  return {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, minReplicas: 2, maxReplicas: 3 },
  };
}

function claimSpec(storageClassName: string): object {
  return { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
}

function volume(random: Random, name: string): object {
  const storageClassName = random.pick(['static', 'late']);
  const csi = { driver: 'disks.example.com', volumeHandle: name };
  return { spec: { storageClassName, accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, csi } };
}

function storageClass(name: string, provisioner: string, volumeBindingMode: string): object {
  return { metadata: { name }, provisioner, volumeBindingMode };
}
