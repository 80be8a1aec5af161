import { splitApiVersion } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { diagnose, keyOf, refOf } from '@wherry/diagnosis';
import { outageExplainer, type Outage } from '@wherry/diagnosis/outages';
import { verdicts, type Forecast, type Scenario } from '@wherry/rehearsal/report';
import { builtInResourceOf } from '../copy/decode-source.ts';
import { snapshotOf } from '../copy/original.ts';
import { measureRun } from './measure.ts';
import { notesOn } from './notes.ts';
import type { Played, Subject } from './played.ts';
import { findBlockers, findNewProblems } from './problems.ts';
import { judgeServices } from './services.ts';
import { majorityWithout } from './store-majority.ts';
import { operatorOf, UnknownFinder } from './unknowns.ts';
import { sharedClaimsOn, volumesOn } from './volumes.ts';
import { judgeWorkloads, servedBefore } from './workloads.ts';

/** Turns the observations of one change into its part of the report. */
export function judge(played: Played): Scenario {
  const { action, nodes, baseline, isApiAway, manifest, records } = played;
  const after = snapshotOf(played.after, baseline.original.source, played.nowMs);
  const findings = diagnose(after);
  const explain = outageExplainer({ action, nodes, before: baseline.snapshot, after, findings, isApiAway });
  const workloads = judgeWorkloads(played);
  const services = judgeServices(played, workloads);
  const unknowns = new UnknownFinder(played, services);
  const forecasts = [...workloads, ...services].map((subject): Forecast => {
    const { object, measure } = subject;
    const { essential, other } = unknowns.of(subject);
    const dependsOn = [...essential, ...other];
    if (essential.length > 0) return { object, verdict: 'unknown', dependsOn, pods: measure.pods, recovers: false };
    const explanation = measure.verdict === 'unaffected' ? undefined : explain(outageOf(played, subject));
    const forecast = { object, ...measure, ...explanation };
    return other.length === 0 ? forecast : { ...forecast, verdict: 'unknown', dependsOn, inCopy: measure.verdict };
  });
  const custom = manifest.filter((object) => builtInResourceOf(object) === undefined).map(forecastOfCustom);
  const byObject = new Map([...forecasts, ...custom].map((one) => [keyOf(one.object), one]));
  const store = majorityWithout(baseline.original, nodes);
  const blockers = findBlockers(played, findings, forecasts);
  return {
    action,
    nodes,
    forecasts: [...byObject.values()].toSorted(worstFirst),
    isApiAway,
    store,
    volumes: volumesOn(baseline.original, nodes),
    preempted: records
      .filter(({ isPreempted, isNew }) => isPreempted && !isNew)
      .map(({ pod }) => ({ object: refOf(pod), node: pod.spec.nodeName ?? '' })),
    blockers,
    newProblems: findNewProblems(played, findings),
    notes: notesOn(played, { store, blockers }),
  };
}

function outageOf({ after, lostNodes, baseline }: Played, { object, measure, records, newPods }: Subject): Outage {
  const served = records.filter(servedBefore);
  const realPodsOf = (some: typeof records) =>
    some.map(({ pod }) => (baseline.original.objects.find(refOf(pod)) ?? pod) as typeof pod);
  const pods = realPodsOf(served);
  const shared = [...pods, ...newPods].flatMap((pod) => sharedClaimsOn(after, pod, lostNodes));
  return {
    object,
    wasAway: measure.verdict !== 'degraded',
    recovers: measure.recovers,
    pods,
    preempted: realPodsOf(served.filter(({ isPreempted }) => isPreempted)),
    lostSharedClaims: [...new Map(shared.map((one) => [one.name, one])).values()],
  };
}

function forecastOfCustom(custom: KubeObject): Forecast {
  const object = { ...refOf(custom), kind: `${custom.kind}.${splitApiVersion(custom.apiVersion ?? '').group}` };
  return { object, ...measureRun(false), verdict: 'unknown', dependsOn: [operatorOf(object)] };
}

/** A Service follows the workload with its name. */
function worstFirst(a: Forecast, b: Forecast): number {
  const placeOf = ({ object: { namespace, name, kind } }: Forecast) =>
    `${namespace} ${name} ${kind === 'Service'} ${kind}`;
  return verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict) || (placeOf(a) < placeOf(b) ? -1 : 1);
}
