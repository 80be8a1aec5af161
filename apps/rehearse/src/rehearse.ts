import { isNodeReady, isPodTerminal, nodes, pods } from '@wherry/api';
import { humanDuration } from '@wherry/basics/duration';
import { listNames } from '@wherry/diagnosis';
import type { RehearsalReport, Scenario } from '@wherry/rehearsal/report';
import type { Change, RehearsalRequest } from '@wherry/rehearsal/request';
import { prepareManifest, takeOverFields } from './changes/apply.ts';
import { describeOriginal, type Original } from './copy/original.ts';
import { startKeptCopy, type Copy } from './copy/start-copy.ts';
import { judge } from './judge/judge.ts';
import { describeAssumptions, describeGaps } from './judge/limits.ts';
import { findEarlierProblems } from './judge/problems.ts';
import { playChange, prepareBaseline, type PlannedChange } from './play-change.ts';

export interface Rehearsal {
  readonly report: RehearsalReport;
  /** The running copy, if the request has `keep`. The caller disposes of it. */
  readonly kept: Copy | undefined;
}

/** Plays a change on a simulated copy of a cluster. @throws {Error} with a message for the user */
export async function rehearse(
  { source, change, timeoutMs, keep }: RehearsalRequest,
  { onProgress }: { readonly onProgress?: ((text: string) => void) | undefined } = {},
): Promise<Rehearsal> {
  const signal = AbortSignal.timeout(timeoutMs);
  const unlessLate = (error: unknown): undefined => {
    if (!signal.aborted) throw error;
  };
  const manifest = change?.action === 'apply' ? prepareManifest(change.objects, change.namespace, source) : [];
  const original = describeOriginal(source, manifest);
  takeOverFields(original);
  const changes = change?.action === 'apply' ? [{ action: change.action, nodes: [] }] : plan(original, change);
  const baseline = await prepareBaseline(original, signal).catch(unlessLate);
  const scenarios: Scenario[] = [];
  let kept: Copy | undefined;
  for (const planned of changes) {
    if (baseline === undefined || signal.aborted) break;
    if (changes.length > 1)
      onProgress?.(`Losing ${planned.nodes.join()} (${scenarios.length + 1} of ${changes.length})`);
    const played = await playChange(baseline, planned, signal).catch(unlessLate);
    if (played === undefined) break;
    scenarios.push(judge(played));
    if (keep && change !== undefined) kept = await startKeptCopy(original, played.state, played.lostNodes);
  }
  if (baseline === undefined || scenarios.length === 0)
    throw new Error(
      `the rehearsal did not finish in ${humanDuration(timeoutMs)}. Allow more with "wherry rehearse --timeout"`,
    );
  if (keep) kept ??= await startKeptCopy(original, baseline.state, []);
  const report: RehearsalReport = {
    version: 1,
    copied: {
      nodes: original.nodeNames.length,
      pods: original.objects.list(pods).filter((pod) => !isPodTerminal(pod)).length,
    },
    scenarios,
    notRehearsed: changes.slice(scenarios.length).flatMap((one) => one.nodes),
    brokenBefore: findEarlierProblems(baseline),
    gaps: describeGaps(baseline),
    assumptions: describeAssumptions(original, change?.action ?? 'lose'),
  };
  return { report, kept };
}

function plan(original: Original, change: Exclude<Change, { action: 'apply' }> | undefined): PlannedChange[] {
  const { nodeNames, objects, source } = original;
  const known = source.forbidden.includes('Node')
    ? `You may not list nodes. The pods that you may list run on ${listNames(nodeNames) || 'none'}`
    : `The cluster has ${listNames(nodeNames) || 'no nodes'}`;
  const unknown = change?.nodes.find((name) => !nodeNames.includes(name));
  if (unknown !== undefined) throw new Error(`node ${JSON.stringify(unknown)} not found. ${known}`);
  if (change !== undefined) return [{ action: change.action, nodes: [...new Set(change.nodes)] }];
  const ready = nodeNames.filter((name) => isNodeReady(objects.get(nodes, name)));
  if (ready.length === 0) throw new Error(`there is no ready node to lose. ${known}`);
  return ready.map((name) => ({ action: 'lose', nodes: [name] }));
}
