import type { ClusterTrustBundleProjection, Pod } from '@wherry/api';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, type Fault } from '../../finding.ts';
import { kubectl, note } from '../../repairs/commands.ts';
import { editPodsCommands } from '../../repairs/pod-templates.ts';
import { titleOf } from '../../wording.ts';
import { waitsForVolumes } from '../pod-state.ts';

type Explanation = Pick<Fault, 'reason' | 'cause' | 'repair'>;

/** Time in which a node normally makes its keys, and a signer answers. */
const signingMs = 30_000;

/** Explains that a pod waits for the signer of its certificate, or for a ClusterTrustBundle. */
export function* checkPodCertificates(view: ClusterView, pod: Pod): Iterable<Fault> {
  const message = view.lastEvent(pod, 'FailedMount')?.message ?? '';
  const [, volume, problem] = /failed for volume "([^"]+)" : (.*)/s.exec(message) ?? [];
  if (problem === undefined || !waitsForVolumes(pod)) return;
  const sources = pod.spec.volumes?.find(({ name }) => name === volume)?.projected?.sources ?? [];
  const signers = anyOf(sources.flatMap(({ podCertificate }) => podCertificate?.signerName ?? []));
  const bundles = sources.flatMap(({ clusterTrustBundle }) => clusterTrustBundle ?? []);
  const found = explainSigner(view, pod, problem, signers) ?? explainBundle(view, pod, problem, bundles);
  if (found === undefined) return;
  yield faultOf(pod, {
    ...found,
    part: volume,
    cause: `${titleOf(view.topOf(pod))} cannot start, because ${found.cause}.`,
    evidence: [`The kubelet reports: ${message}`],
  });
}

function explainSigner(view: ClusterView, pod: Pod, problem: string, signers: string): Explanation | undefined {
  const refusal = /^PodCertificateRequest was permanently (denied|failed)/.exec(problem)?.[1];
  if (refusal !== undefined) {
    const advice = note('The kubelet does not ask again. If the signer was at fault, replace the pod.');
    return {
      reason: 'PodCertificateRefused',
      cause: `the signer ${signers} has ${refusal === 'denied' ? 'denied' : 'failed to issue'} its certificate`,
      repair: `${advice}\n${editPodsCommands(view.topOf(pod), 'correct the source podCertificate')}`,
    };
  }
  if (problem !== 'credential bundle is not issued yet' || view.ageMs(pod.status?.startTime) < signingMs) return;
  const advice = note('No signer is built in. Start yours, or correct signerName. The requests:');
  return {
    reason: 'NoSigner',
    cause: `the signer ${signers} has not answered the request for its certificate`,
    repair: `${advice}\n${kubectl(pod.metadata.namespace, 'get', 'podcertificaterequests')}`,
  };
}

function explainBundle(
  view: ClusterView,
  pod: Pod,
  problem: string,
  sources: readonly ClusterTrustBundleProjection[],
): Explanation | undefined {
  const reason = 'MissingTrustBundle';
  const advice = note('Create the bundle, or start the signer that publishes it. These bundles exist:');
  const repair = `${advice}\n${kubectl(undefined, 'get', 'clustertrustbundles', '--show-labels')}`;
  const name = /^while getting ClusterTrustBundle: \S+ "(.*)" not found$/.exec(problem)?.[1];
  if (name !== undefined) return { reason, cause: `the ClusterTrustBundle ${name} does not exist`, repair };
  if (!problem.endsWith('matched zero ClusterTrustBundles')) return undefined;
  const required = sources.filter(({ signerName, optional }) => signerName !== undefined && !optional);
  if (required.some(({ labelSelector }) => labelSelector === undefined)) {
    return {
      reason,
      cause: 'its source clusterTrustBundle has no labelSelector, and so matches no bundle',
      repair: editPodsCommands(view.topOf(pod), 'add a labelSelector. An empty one matches all bundles of the signer'),
    };
  }
  const signers = anyOf(required.flatMap(({ signerName }) => signerName ?? []));
  return { reason, cause: `no ClusterTrustBundle of the signer ${signers} matches its labelSelector`, repair };
}

/** The kubelet's message names only the volume, which can have several sources. */
function anyOf(names: readonly string[]): string {
  return [...new Set(names)].join(' or ');
}
