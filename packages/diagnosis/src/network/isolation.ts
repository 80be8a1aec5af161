import type { NetworkPolicy, Pod, Service } from '@wherry/api';
import { isPodActive } from '@wherry/api/pod-logic';
import { formatLabelSelector } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { noteOn, refOf, type Fault } from '../finding.ts';
import { editCommands } from '../repairs/commands.ts';
import { countOf, titleOf } from '../wording.ts';
import { allowCommand, describePolicy, dnsTraffic } from './network-policies.ts';
import { applyPolicies, closingPolicies, serviceTraffic } from './policy-verdicts.ts';
import { hasSelector, podsOfService } from './services.ts';

/** Notes the NetworkPolicies that cut pods off. The objects do not show whether this is intended. */
export function* checkIsolation(view: ClusterView): Iterable<Fault> {
  for (const policy of view.list('NetworkPolicy')) {
    const { podSelector = {} } = policy.spec ?? {};
    const pods = view.selectPods(policy.metadata.namespace, podSelector).filter(isPodActive);
    const labels = formatLabelSelector(podSelector);
    if (view.selectsNothing(policy.metadata.namespace, podSelector) && labels !== '<none>')
      yield noteOn(
        policy,
        'SelectorMatchesNothing',
        `has no effect, because no pod has the labels ${labels}`,
        editCommands(policy, 'correct podSelector'),
      );
    yield* checkDns(view, policy, pods);
  }
  for (const service of view.list('Service').filter(hasSelector)) yield* checkService(view, service);
}

function* checkDns(view: ClusterView, policy: NetworkPolicy, pods: readonly Pod[]): Iterable<Fault> {
  const cutOff = pods.filter((pod) => {
    const { isAllowed, selecting } = view.once(`DNS ${pod.metadata.uid}`, () =>
      applyPolicies(view, 'egress', dnsTraffic(view, pod)),
    );
    return !isAllowed && selecting[0] === policy;
  });
  if (cutOff[0] === undefined) return;
  const text = `blocks DNS, so ${countOf(cutOff.length, 'pod')} cannot resolve any name`;
  const repair = allowCommand(policy, 'egress', dnsTraffic(view, cutOff[0]));
  yield {
    ...noteOn(policy, 'DnsBlocked', text, repair),
    evidence: [describePolicy(policy, 'egress')],
    affects: cutOff.map(refOf),
  };
}

function* checkService(view: ClusterView, service: Service): Iterable<Fault> {
  const [to] = podsOfService(view, service);
  if (to === undefined) return;
  const closing = (service.spec.ports ?? []).map((port) =>
    closingPolicies(view, serviceTraffic(view, { from: to, to, service, port })),
  );
  const [policies = []] = closing;
  if (policies[0] === undefined || closing.some((one) => one.length === 0)) return;
  const text = `lets no existing pod connect to the target ports of ${titleOf(service)}`;
  yield {
    ...noteOn(
      policies[0],
      'IngressBlocked',
      text,
      editCommands(policies[0], 'allow the ingress from the clients to the port of the pods'),
    ),
    evidence: policies.map((one) => describePolicy(one, 'ingress')),
    affects: [service, to].map(refOf),
  };
}
