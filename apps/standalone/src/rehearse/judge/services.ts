import { services, type Pod, type Service } from '@wherry/api';
import { matchesEqualitySelector } from '@wherry/apimachinery';
import { refOf } from '@wherry/diagnosis';
import { allContainers } from '@wherry/kubelet/pod-core';
import { measure } from './measure.ts';
import type { Played, Subject } from './played.ts';
import { hasChanged, servedBefore, spansOf } from './workloads.ts';

/** Returns the Services that had pods before the change, or that the manifest changes. */
export function judgeServices(played: Played, all: readonly Subject[]): Subject[] {
  const byNamespace = Map.groupBy(all, ({ object }) => object.namespace);
  return played.after.list(services).flatMap((service): Subject[] => {
    const object = refOf(service);
    if (service.spec.type === 'ExternalName' || Object.keys(service.spec.selector ?? {}).length === 0) return [];
    const candidates = byNamespace.get(object.namespace) ?? [];
    const recordsOf = (one: Service | undefined) =>
      candidates.flatMap(({ records }) => records.filter(({ pod }) => one !== undefined && selects(one, pod)));
    const isChanged = hasChanged(played, object);
    const records = recordsOf(service);
    const earlier = isChanged
      ? recordsOf(played.baseline.original.objects.find(object) as Service | undefined)
      : records;
    const before = earlier.filter(servedBefore).length;
    if (before === 0 && !isChanged) return [];
    const workloads = candidates.filter(
      (one) => one.records.some(({ pod }) => selects(service, pod)) || one.newPods.some((pod) => selects(service, pod)),
    );
    const spans = spansOf(played, records);
    // A manifest may mean to leave fewer pods behind a Service.
    const isAsMeant = played.action === 'apply' && workloads.every((one) => one.measure.recovers);
    const wanted = Math.max(1, isAsMeant ? spans.filter(({ untilMs }) => untilMs === Infinity).length : before);
    return [{ object, measure: measure(spans, { before, wanted }), records, newPods: [], isChanged, workloads }];
  });
}

function selects({ spec: { selector, ports = [] } }: Service, pod: Pod): boolean {
  if (selector === undefined || !matchesEqualitySelector(selector, pod.metadata.labels)) return false;
  const hasPort = (name: string): boolean =>
    allContainers(pod).some((one) => one.ports?.some((port) => port.name === name));
  return ports.length === 0 || ports.some(({ targetPort }) => typeof targetPort !== 'string' || hasPort(targetPort));
}
