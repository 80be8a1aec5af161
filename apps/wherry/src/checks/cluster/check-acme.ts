import { configMaps, deployments } from '@wherry/api';
import { acmeRecordOf, describeFailedOrder, ingressCertificates } from '@wherry/api/ingress-certificates';
import { nameSelector } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { finding, type Finding } from '../../host/finding.ts';
import { withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { orUnchecked } from './check-membership.ts';

const check = 'ACME certificates';
const apiTimeoutMs = 8_000;
const maxFailures = 5;
const enable = 'run "wherry addon enable ingress"';

/** Checks the orders and renewals of the add-on `ingress`, if it has an e-mail address. Needs root. */
export function checkAcme(paths: ClusterPaths): Promise<Finding[]> {
  return orUnchecked(check, () => withHostClient(paths, checkOrders));
}

export async function checkOrders(client: RestClient): Promise<Finding[]> {
  const { namespace, name } = ingressCertificates;
  const options = { namespace, signal: AbortSignal.timeout(apiTimeoutMs) };
  const configMap = await client
    .resource(configMaps)
    .get(name, options)
    .catch((error: unknown) => {
      // The credentials of a worker cannot read the ConfigMap.
      if (isStatusReason(error, 'NotFound') || isStatusReason(error, 'Forbidden')) return undefined;
      throw error;
    });
  const { settings, status, problem } = acmeRecordOf(configMap ?? {});
  if (settings === undefined) return [];
  const { items } = await client.resource(deployments).list({ ...options, fieldSelector: nameSelector(name) });
  if (!items[0]?.status?.readyReplicas) {
    const remedy = items.length === 0 ? enable : `run "wherry why deployment/${name} -n ${namespace}"`;
    return [finding(check, false, { problem: 'the pod that orders and renews them is not ready', remedy })];
  }
  const certificates = status?.certificates ?? [];
  const failures = problem ? [problem] : certificates.flatMap((one) => describeFailedOrder(one) ?? []);
  if (failures.length === 0) {
    const issued = certificates.filter(({ notAfter }) => notAfter !== undefined);
    return [finding(check, true, { found: `${issued.length} of ${certificates.length} issued` })];
  }
  const remedy = `remove the cause, and ${enable} to order again at once`;
  const shown = failures.slice(0, maxFailures).map((failure) => finding(check, false, { problem: failure, remedy }));
  if (failures.length === shown.length) return shown;
  return [
    ...shown,
    finding(check, false, { problem: `${failures.length} orders failed in all`, remedy: 'run "wherry why -A"' }),
  ];
}
