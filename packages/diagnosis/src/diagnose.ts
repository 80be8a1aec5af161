import type { Pod } from '@wherry/api';
import { checkAutoscalers } from './checks/workloads/autoscalers.ts';
import { describeLastUpdate } from './checks/pods/changes.ts';
import { checkClaims } from './checks/storage/claims.ts';
import { checkDeletions } from './checks/deletions.ts';
import { checkBudgets, checkDrains } from './checks/scheduling/drains.ts';
import { checkLocalVolumes } from './checks/storage/local-volumes.ts';
import { checkNodes } from './checks/nodes.ts';
import { checkPodCreation } from './checks/workloads/pod-creation.ts';
import { checkPods } from './checks/pods/pods.ts';
import { checkRisks } from './checks/workloads/risks.ts';
import { checkVolumeUsage } from './checks/storage/volume-usage.ts';
import { checkWorkloads } from './checks/workloads/workloads.ts';
import { ClusterView } from './cluster-view.ts';
import { Effects } from './effects.ts';
import { checkApis } from './extensions/apis.ts';
import { checkHelmReleases } from './extensions/helm-releases.ts';
import { checkWebhooks } from './extensions/webhooks.ts';
import { keyOf, type Fault, type Finding, type ObjectRef } from './finding.ts';
import { followDependencies } from './follow-dependencies.ts';
import { checkGateways } from './network/gateways.ts';
import { checkIngresses } from './network/ingresses.ts';
import { checkIsolation } from './network/isolation.ts';
import { checkRoutes } from './network/routes.ts';
import { checkServices } from './network/services.ts';
import { checkProgress } from './progress.ts';
import { withReplacement } from './repairs/old-pods.ts';
import { throughManagers } from './repairs/through-managers.ts';
import type { Snapshot } from './snapshot.ts';
import { foldUpcoming, groupUpcoming, markAsWorking } from './upcoming-faults.ts';

/** Findings are listed in this order, which begins with the causes that affect the most objects. */
const checks = [
  checkNodes,
  checkWebhooks,
  checkApis,
  checkPodCreation,
  checkClaims,
  checkLocalVolumes,
  checkPods,
  checkWorkloads,
  checkServices,
  checkIngresses,
  checkGateways,
  checkRoutes,
  checkAutoscalers,
  checkDrains,
  checkDeletions,
  checkHelmReleases,
  checkBudgets,
  checkIsolation,
  checkVolumeUsage,
  checkRisks,
  checkProgress,
];

/** The result of an examination. Each list has one entry for each cause and workload. */
export interface Report {
  /** Causes of things that are broken, and then of things that will break unless somebody acts. */
  readonly findings: readonly Finding[];
  /** Things that are risky, or that may be intended. */
  readonly notes: readonly Finding[];
  /** Objects that are not ready, although no finding affects them. These entries have no repair. */
  readonly notReady: readonly Finding[];
}

/**
 * Returns the root causes of all problems in a snapshot. The result is empty while Kubernetes makes normal progress.
 *
 * @example
 * const findings = diagnose(await readSnapshot(get, { namespace: 'shop', nowMs: Date.now() }));
 * const [first] = findingsAbout(findings, { kind: 'Deployment', name: 'web', namespace: 'shop' });
 */
export function diagnose(snapshot: Snapshot): Finding[] {
  return [...examine(snapshot).findings];
}

/** Returns the findings of `diagnose`, together with the notes and the objects that are not ready yet. */
export function examine(snapshot: Snapshot): Report {
  const view = new ClusterView(snapshot);
  const checked = checks.flatMap((check) => [...check(view)]);
  const observed = followDependencies(view, checked);
  const faults = observed.filter((one) => 'reason' in one);
  const symptoms = observed.filter((one) => 'because' in one);
  const effects = new Effects(view, symptoms);
  const collect = (level: Fault['level'], explained: readonly ObjectRef[]): Finding[] => {
    const keys = new Set(explained.map(keyOf));
    const chosen = faults.filter((one) => one.level === level && !keys.has(keyOf(one.object)));
    return findingsOf(view, groupByWorkload(view, chosen), effects);
  };
  const { current, upcoming } = foldUpcoming(collect(undefined, []), faults);
  const findings = [...current, ...findingsOf(view, groupUpcoming(upcoming), effects).map(markAsWorking)];
  const broken = current.flatMap(({ affected }) => affected.filter(({ isIndirect }) => !isIndirect));
  const notes = collect(
    'note',
    broken.filter(({ because }) => because === undefined),
  );
  // A note that has the repair of a finding would only repeat it.
  const repairs = new Set(current.map(({ repair }) => repair));
  return { findings, notes: notes.filter(({ repair }) => !repairs.has(repair)), notReady: collect('notReady', broken) };
}

/** Returns the findings that affect an object. Their chains begin with this object. */
export function findingsAbout(findings: readonly Finding[], ref: ObjectRef): Finding[] {
  const wanted = keyOf(ref);
  const about = findings.flatMap((finding) => {
    const byKey = new Map(finding.affected.map((one) => [keyOf(one), one]));
    const chain: ObjectRef[] = [];
    for (let at = byKey.get(wanted); at !== undefined; at = at.because && byKey.get(keyOf(at.because))) {
      const { because: _, isIndirect: __, ...link } = at;
      chain.push(link);
    }
    return chain.length === 0 ? [] : [{ ...finding, chain }];
  });
  return about.length === 0 && ref.kind === 'Namespace' ? findingsInNamespace(findings, ref.name) : about;
}

/** Returns the findings that affect a namespace or an object in it. */
export function findingsInNamespace(findings: readonly Finding[], name: string): Finding[] {
  const isInside = (ref: ObjectRef): boolean => (ref.kind === 'Namespace' ? ref.name : ref.namespace) === name;
  return findings.filter(({ affected }) => affected.some(isInside));
}

function groupByWorkload(view: ClusterView, faults: readonly Fault[]): Fault[][] {
  const groups = Map.groupBy(faults, (fault) => {
    const object = view.find(fault.object);
    return `${fault.reason} ${object ? view.groupOf(object) : keyOf(fault.object)} ${fault.part}`;
  });
  return [...groups.values()];
}

function findingsOf(view: ClusterView, groups: readonly (readonly Fault[])[], effects: Effects): Finding[] {
  return effects.findRoots(groups).map(({ faults, first, affected }) => {
    const { reason, cause, confidence } = first;
    const object = view.find(first.object);
    const evidence = [
      ...first.evidence,
      ...(object?.kind === 'Pod' ? describeLastUpdate(view, object as Pod) : []),
      ...(first.level === 'note' || first.level === 'upcoming' ? [] : effects.describeWays(affected)),
    ];
    const broken = faults.flatMap((fault) => view.find(fault.object) ?? []);
    const repair = throughManagers(view, withReplacement(view, broken, first.repair), object);
    const chain = effects.chainTo(first.object);
    return { reason, cause, ...(confidence && { confidence }), chain, affected, evidence, repair };
  });
}
