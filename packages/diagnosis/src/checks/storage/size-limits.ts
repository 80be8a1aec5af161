import type { Pod } from '@wherry/api';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, type Fault } from '../../finding.ts';
import { commandOn, note } from '../../repairs/commands.ts';
import { sentence, titleOf } from '../../wording.ts';
import { containersOf } from '../pod-state.ts';

const failure = /cannot enforce the size of the volume: (.*)/s;

/** Explains that a pod waits because its node cannot set the quota of a volume. */
export function* checkSizeLimits(view: ClusterView, pod: Pod): Iterable<Fault> {
  if (containersOf(pod).some(({ status }) => status.state?.waiting === undefined)) return;
  const message = view.lastEvent(pod, 'FailedMount')?.message ?? '';
  const [problem, ...remedy] = failure.exec(message)?.[1]?.split('. ') ?? [];
  if (problem === undefined) return;
  yield faultOf(pod, {
    reason: 'SizeNotEnforced',
    cause: `${titleOf(view.topOf(pod))} cannot start, because the node ${pod.spec.nodeName} cannot enforce the size of its volume: ${sentence(problem)}`,
    evidence: [`The kubelet reports: ${message}`],
    repair: [
      ...remedy.map((line) => note(line)),
      note('The kubelet tries again by itself. To see the result:'),
      commandOn('describe', pod),
    ].join('\n'),
  });
}
