import { EventRecorder, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';

const message =
  "The ipvs proxier has been deprecated and will be disabled by default in Kubernetes 1.40 and removed in Kubernetes 1.43. Migrate to the 'nftables' proxier instead.";

/** Writes upstream's warning to the log, and as an event of the node. */
export function warnAboutIpvs(client: RestClient, node: string, log: Pick<Logger, 'warn'>): void {
  log.warn({ reason: message }, 'proxy mode is deprecated');
  const onError = (err: unknown): void => log.warn({ err }, 'event not written');
  const reference = { apiVersion: 'v1', kind: 'Node', name: node, uid: node };
  new EventRecorder(client, 'kube-proxy', { host: node, onError }).event(
    reference,
    'Warning',
    'IPVSDeprecation',
    message,
  );
}
