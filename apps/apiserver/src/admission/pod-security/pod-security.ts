import {
  pods,
  type CronJob,
  type Deployment,
  type Namespace,
  type Pod,
  type PodSpec,
  type PodTemplate,
} from '@wherry/api';
import { deepEqual, forbidden, formatFieldErrors, invalid, type ObjectMeta } from '@wherry/apimachinery';
import { isTimeSliceOver, nextTimeSlice } from '../../event-loop/time-slices.ts';
import { groupResource } from '../../registry/object-meta.ts';
import { findServed, findCachedObject, type Registry } from '../../registry/registry.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../plugin.ts';
import type { PodSecurityViolation } from './pod-security-check.ts';
import {
  evaluatePodSecurity,
  isStricter,
  parsePodSecurityLabels,
  formatLevelVersion,
  prefix,
  type LevelVersion,
  type Policy,
} from './policy.ts';

/** Maximum number of existing pods to check when the level of a namespace is raised, as in upstream. */
const maxPods = 3_000;
const templated = new Set([
  'replicationcontrollers',
  'replicasets',
  'deployments',
  'statefulsets',
  'daemonsets',
  'jobs',
]);
/** Subresources that can change the spec of a pod. '' is the pod itself. */
const ofPod = new Set(['', 'ephemeralcontainers', 'resize']);

/** Enforces the Pod Security Standards that the labels of the namespace select (KEP-2579). */
export const podSecurity: AdmissionPlugin = {
  name: 'PodSecurity',
  validate(request, registry) {
    const { group, plural } = request.served.resource;
    if (request.operation === 'DELETE') return;
    if (group === '' && plural === 'namespaces') return judgeNamespace(request, registry);
    if (group === '' && plural === 'pods') judgePod(request, registry);
    else if (request.subresource === '') judgeTemplate(request, registry);
  },
};

async function judgeNamespace(request: AdmissionRequest, registry: Registry): Promise<void> {
  if (request.subresource !== '') return;
  const namespace = request.object as Namespace;
  const before = parsePodSecurityLabels(request.old?.metadata.labels);
  const after = parsePodSecurityLabels(namespace.metadata.labels);
  const known = request.old === undefined ? [] : before.errors;
  if (after.errors.length > 0 && !deepEqual(after.errors, known)) {
    throw invalid(request.served.resource, namespace.metadata.name, [...after.errors]);
  }
  if (request.old === undefined || deepEqual(after.enforce, before.enforce)) return;
  const relaxed =
    after.enforce.version === before.enforce.version && !isStricter(after.enforce.level, before.enforce.level);
  if (after.enforce.level === 'privileged' || relaxed) return;
  const warnings = await existingViolations(registry, namespace.metadata.name, after.enforce);
  for (const warning of warnings) request.warn?.(warning);
}

async function existingViolations(registry: Registry, namespace: string, level: LevelVersion): Promise<string[]> {
  const byFault = new Map<string, string[]>();
  const found = findServed(registry, pods.group, pods.version, pods.plural)?.cache.list(namespace) ?? [];
  for (const entry of found.slice(0, maxPods)) {
    if (isTimeSliceOver()) await nextTimeSlice();
    const pod = entry.object as Pod;
    const faults = evaluatePodSecurity(level, pod.metadata, pod.spec);
    if (faults.length === 0) continue;
    const text = faults.map(({ reason }) => reason).join(', ');
    byFault.set(text, [...(byFault.get(text) ?? []), pod.metadata.name]);
  }
  if (byFault.size === 0) return [];
  const warnings = [...byFault].map(([text, [first = '', ...others]]) => {
    const noun = others.length === 1 ? 'pod' : 'pods';
    const more = others.length === 0 ? '' : ` (and ${others.length} other ${noun})`;
    return `${first}${more}: ${text}`;
  });
  const head = `existing pods in namespace ${JSON.stringify(namespace)} violate the new PodSecurity enforce level ${JSON.stringify(formatLevelVersion(level))}`;
  return [head, ...warnings.toSorted((a, b) => (a < b ? -1 : 1))];
}

function judgePod(request: AdmissionRequest, registry: Registry): void {
  if (!ofPod.has(request.subresource)) return;
  const policy = policyAt(registry, request.namespace);
  if (isFullyPrivileged(policy)) {
    annotate(request, 'enforce-policy', 'privileged:latest');
    return;
  }
  const pod = request.object as Pod;
  if (request.old !== undefined && !changedWhatCounts(pod, request.old as Pod)) return;
  annotate(request, 'enforce-policy', formatLevelVersion(policy.enforce));
  audit(request, policy, pod.metadata, pod.spec);
  const faults = evaluatePodSecurity(policy.enforce, pod.metadata, pod.spec);
  if (faults.length > 0) {
    const why = `violates PodSecurity ${JSON.stringify(formatLevelVersion(policy.enforce))}: ${describe(faults)}`;
    throw forbidden(groupResource(request.served), pod.metadata.name, why);
  }
  warn(request, policy.warn, pod.metadata, pod.spec);
}

/**
 * Only warns about pod templates in Deployments and other workloads, and adds their violations to the audit event. The
 * pods are checked when they are created.
 */
function judgeTemplate(request: AdmissionRequest, registry: Registry): void {
  const template = templateOf(request);
  if (template?.spec === undefined) return;
  const policy = policyAt(registry, request.namespace);
  audit(request, policy, template.metadata ?? {}, template.spec);
  warn(request, policy.warn, template.metadata ?? {}, template.spec);
}

function templateOf({ served, object }: AdmissionRequest): Template | undefined {
  const { group, plural } = served.resource;
  if (group === '' && plural === 'podtemplates') return (object as PodTemplate).template;
  if (group === 'batch' && plural === 'cronjobs') return (object as CronJob).spec.jobTemplate.spec?.template;
  const knowsPods = group === '' || group === 'apps' || group === 'batch';
  return knowsPods && templated.has(plural) ? (object as Deployment).spec?.template : undefined;
}
interface Template {
  metadata?: Pick<ObjectMeta, 'annotations'> | undefined;
  spec?: PodSpec | undefined;
}

function policyAt(registry: Registry, namespace: string): Policy {
  return parsePodSecurityLabels(findCachedObject(registry, '/v1/namespaces', namespace)?.metadata.labels);
}

function isFullyPrivileged({ enforce, audit, warn, errors }: Policy): boolean {
  return errors.length === 0 && [enforce, audit, warn].every(({ level }) => level === 'privileged');
}

/** Adds the violations of the audit level to the audit event, with upstream's keys and texts. */
function audit(
  request: AdmissionRequest,
  { audit: level, errors }: Policy,
  metadata: Pick<ObjectMeta, 'annotations'>,
  spec: PodSpec,
): void {
  if (request.context?.audit === undefined) return;
  if (errors.length > 0) annotate(request, 'error', `Failed to parse policy: ${formatFieldErrors(errors)}`);
  const violation = wouldViolate(level, metadata, spec);
  if (violation !== undefined) annotate(request, 'audit-violations', violation);
}

function annotate(request: AdmissionRequest, key: string, value: string): void {
  request.context?.audit?.annotate(prefix + key, value);
}

function warn(
  request: AdmissionRequest,
  level: LevelVersion,
  metadata: Pick<ObjectMeta, 'annotations'>,
  spec: PodSpec,
): void {
  const violation = wouldViolate(level, metadata, spec);
  if (violation !== undefined) request.warn?.(violation);
}

/** Returns the message about the violations of a level that is not enforced, or undefined if there are none. */
function wouldViolate(
  level: LevelVersion,
  metadata: Pick<ObjectMeta, 'annotations'>,
  spec: PodSpec,
): string | undefined {
  const faults = evaluatePodSecurity(level, metadata, spec);
  if (faults.length === 0) return undefined;
  return `would violate PodSecurity ${JSON.stringify(formatLevelVersion(level))}: ${describe(faults)}`;
}

function describe(faults: readonly PodSecurityViolation[]): string {
  return faults.map(({ reason, detail }) => `${reason} (${detail})`).join(', ');
}

/**
 * Returns true if a change can lead to violations. Only changes of images, ephemeral containers, and seccomp and
 * AppArmor annotations can.
 */
function changedWhatCounts(pod: Pod, old: Pod): boolean {
  const images = ({ spec }: Pod): (string | undefined)[] =>
    [...(spec.initContainers ?? []), ...spec.containers].map(({ image }) => image);
  const profiles = ({ metadata }: Pod): string[] =>
    Object.entries(metadata.annotations ?? {})
      .filter(([key]) => /(seccomp|apparmor)\.security\./.test(key))
      .map(([key, value]) => `${key}=${value}`);
  return (
    !deepEqual(images(pod), images(old)) ||
    !deepEqual(profiles(pod), profiles(old)) ||
    !deepEqual(pod.spec.ephemeralContainers, old.spec.ephemeralContainers)
  );
}
