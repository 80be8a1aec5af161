import { deployments, services, statefulSets, type Pod, type Service } from '@wherry/api';
import { matchesEqualitySelector } from '@wherry/apimachinery';
import { refOf } from '@wherry/diagnosis';
import { allContainers } from '@wherry/kubelet/pod-core';
import type { PodRecord } from '../changes/pod-history.ts';
import { measure, type Measure } from './measure.ts';
import type { Played, Subject } from './played.ts';
import { hasChanged, isCutOff, servedBefore, spansOf } from './workloads.ts';

interface Member {
  readonly pod: Pod;
  readonly workload: Subject;
  /** Undefined for a pod without a node. */
  readonly record?: PodRecord;
}

/** Returns the Services that had pods before the change, or that the manifest changes. */
export function judgeServices(played: Played, all: readonly Subject[]): Subject[] {
  const membersOf = indexMembers(all);
  return played.after.list(services).flatMap((service): Subject[] => {
    const object = refOf(service);
    if (service.spec.type === 'ExternalName' || Object.keys(service.spec.selector ?? {}).length === 0) return [];
    const isChanged = hasChanged(played, object);
    const earlier = played.baseline.original.objects.get(services, object.name, object.namespace);
    const before = earlier ? membersOf(earlier).filter(({ record }) => record && servedBefore(record)).length : 0;
    if (before === 0 && !isChanged) return [];
    const members = membersOf(service);
    const records = members.flatMap(({ record }) => record ?? []);
    const workloads = [...new Set(members.map(({ workload }) => workload))];
    const spans = spansOf(played, records);
    // A manifest may mean to leave fewer pods behind a Service.
    const isAsMeant = played.action === 'apply' && workloads.every((one) => one.measure.recovers);
    const least = members.length === 0 && isScaledToZero(played, service) ? 0 : 1;
    const wanted = Math.max(least, isAsMeant ? spans.filter(({ untilMs }) => untilMs === Infinity).length : before);
    const measured = measure(spans, { before, wanted });
    const failingRequests = measured.verdict === 'degraded' ? failingRequestsOf(played, service, records) : undefined;
    return [{ object, measure: { ...measured, failingRequests }, records, newPods: [], isChanged, workloads }];
  });
}

/** A pod that is cut off gets its share of the requests for as long as the API shows it as ready. */
function failingRequestsOf(
  played: Played,
  { spec }: Service,
  records: readonly PodRecord[],
): Measure['failingRequests'] {
  const spans = records.filter(({ pod }) => isCutOff(played, pod)).flatMap((record) => record.spans);
  if (spans.length === 0) return undefined;
  const endMs = spans.reduce((last, { untilMs }) => Math.max(last, untilMs), 0);
  // Such a Service keeps a pod until its deletion ends, which a lost node never confirms.
  if (spec.publishNotReadyAddresses) return { ends: false };
  return endMs === Infinity ? { ends: false } : { ends: true, seconds: Math.round(endMs / 1_000) };
}

/** Returns a function that finds the pods of a Service without looking at all others. */
function indexMembers(workloads: readonly Subject[]): (service: Service) => Member[] {
  const members = workloads.flatMap((workload): Member[] => [
    ...workload.records.map((record) => ({ pod: record.pod, workload, record })),
    ...workload.newPods.filter(({ spec }) => !spec.nodeName).map((pod) => ({ pod, workload })),
  ]);
  const keysOf = ({ metadata }: Pod | Service, labels: Record<string, string> = {}): string[] =>
    Object.entries(labels).map(([name, value]) => `${metadata.namespace}/${name}=${value}`);
  const entries = members.flatMap((member) =>
    keysOf(member.pod, member.pod.metadata.labels).map((key) => ({ key, member })),
  );
  const byLabel = Map.groupBy(entries, ({ key }) => key);
  return (service) => {
    const [fewest = []] = keysOf(service, service.spec.selector)
      .map((key) => byLabel.get(key) ?? [])
      .toSorted((a, b) => a.length - b.length);
    return fewest.map(({ member }) => member).filter(({ pod }) => selects(service, pod));
  };
}

function isScaledToZero({ after }: Played, { metadata: { namespace }, spec: { selector = {} } }: Service): boolean {
  return [...after.list(deployments), ...after.list(statefulSets)].some(
    ({ metadata, spec }) =>
      spec.replicas === 0 &&
      metadata.namespace === namespace &&
      matchesEqualitySelector(selector, spec.template.metadata?.labels),
  );
}

function selects({ spec: { selector, ports = [] } }: Service, pod: Pod): boolean {
  if (selector === undefined || !matchesEqualitySelector(selector, pod.metadata.labels)) return false;
  const hasPort = (name: string): boolean =>
    allContainers(pod).some((one) => one.ports?.some((port) => port.name === name));
  return ports.length === 0 || ports.some(({ targetPort }) => typeof targetPort !== 'string' || hasPort(targetPort));
}
