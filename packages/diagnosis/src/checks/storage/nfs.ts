import type { NfsFailure, Pod } from '@wherry/api';
import { nfsFailureOf } from '@wherry/api/pod-logic';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, type Fault } from '../../finding.ts';
import { commandOn, note } from '../../repairs/commands.ts';
import { titleOf } from '../../wording.ts';
import { waitsForVolumes } from '../pod-state.ts';

/** The kubelet repeats a failed mount much sooner, but it limits how often it repeats an event. */
const maxEventAgeMs = 600_000;

/** Explains why the kubelet cannot mount an NFS volume of a pod, which may be a shared volume. */
export function* checkNfsVolumes(view: ClusterView, pod: Pod): Iterable<Fault> {
  const { message = '', lastTimestamp } = view.lastEvent(pod, 'FailedMount') ?? {};
  const failure = nfsFailureOf(message);
  if (failure === undefined || view.ageMs(lastTimestamp) > maxEventAgeMs || !waitsForVolumes(pod)) return;
  const { cause, advice } = explain(failure, pod.spec.nodeName ?? '');
  yield faultOf(pod, {
    reason: 'FailedMount',
    part: cause,
    cause: `${titleOf(view.topOf(pod))} cannot start, because ${cause}.`,
    evidence: [`The kubelet reports: ${message.trim().replaceAll('\n', ' ')}`],
    repair: [
      ...advice.map((line) => note(line)),
      note('The kubelet tries again by itself:'),
      commandOn('get', pod),
    ].join('\n'),
  });
}

function explain(failure: NfsFailure, node: string): { readonly cause: string; readonly advice: readonly string[] } {
  const allowNode = `On the server, export the folder to the address of ${node}.`;
  const askDoctor = 'If Wherry exports the folder, run "wherry doctor" on the node that has it.';
  switch (failure) {
    case 'no-client':
      return {
        cause: `the node ${node} lacks the program mount.nfs`,
        advice: [`On ${node}, install the package nfs-common (Debian, Ubuntu) or nfs-utils (Fedora, RHEL).`],
      };
    case 'refused':
      return { cause: `the NFS server refuses the export to the node ${node}`, advice: [allowNode, askDoctor] };
    case 'no-folder':
      return {
        cause: `the NFS server does not have the folder, or does not export it to the node ${node}`,
        advice: [`${allowNode} If the folder is missing, mount its disk or restore it.`, askDoctor],
      };
    case 'root-squash':
      return {
        cause: 'the NFS server does not let root create the folder of its volume, which is the effect of root_squash',
        advice: ['On the server, give the export the option no_root_squash.'],
      };
    case 'unreachable':
      return {
        cause: `the node ${node} cannot reach the NFS server`,
        advice: [`Start the server. Check that ${node} can resolve its name and connect to its port 2049.`, askDoctor],
      };
  }
}
