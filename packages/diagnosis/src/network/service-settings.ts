// Notes for Services that have endpoints or an alias, but lead elsewhere than their author expects.
import type { Pod, Service } from '@wherry/api';
import { formatLabels, type KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { noteOn, type Fault } from '../finding.ts';
import { note, replaceCommand } from '../repairs/commands.ts';
import { podSpecOrEmpty } from '../repairs/pod-templates.ts';
import { narrowSelectorCommands } from '../repairs/selectors.ts';
import { titleOf } from '../wording.ts';

/** Versions of one image often share a Service on purpose, and so do the members of a headless Service. */
export function* checkMixedBackends(view: ClusterView, service: Service, pods: readonly Pod[]): Iterable<Fault> {
  const { clusterIP, ports = [], selector } = service.spec;
  if (clusterIP === 'None' || ports.every(({ targetPort }) => typeof targetPort === 'string')) return;
  const tops = view.oldestFirst([...new Set(pods.map((pod) => view.topOf(pod)))]);
  const meant = tops.find(({ metadata }) => metadata.name === service.metadata.name) ?? tops[0];
  const imageOf = (top: KubeObject) => podSpecOrEmpty(top).containers[0]?.image?.replace(/[:@][^/]*$/, '');
  const other = meant && tops.find((top) => imageOf(top) !== imageOf(meant));
  if (meant === undefined || other === undefined) return;
  const podsOf = (top: KubeObject): Pod[] => pods.filter((pod) => view.topOf(pod) === top);
  const text = `divides its traffic between ${titleOf(meant)} and ${titleOf(other)}, which run different images but both have the labels ${formatLabels(selector)}`;
  const repair = narrowSelectorCommands(service, podsOf(meant), podsOf(other));
  // Without a part, the note of `checkListeners` takes its place. That one has compared the ports.
  yield { ...noteOn(service, 'SelectorTooWide', text, repair), part: undefined };
}

export function* checkHeadlessPorts(service: Service): Iterable<Fault> {
  const { clusterIP, ports = [] } = service.spec;
  const mapped = ports.find(({ port, targetPort }) => typeof targetPort === 'number' && targetPort !== port);
  if (clusterIP !== 'None' || mapped === undefined) return;
  const text = `is headless, so nothing forwards its port ${mapped.port} to ${mapped.targetPort}. Clients connect to the pods directly`;
  const advice = note(`Use port ${mapped.targetPort} in the clients and in the Service:`);
  yield noteOn(
    service,
    'ServicePort',
    text,
    `${advice}\n${replaceCommand(service, `/spec/ports/${ports.indexOf(mapped)}/port`, mapped.targetPort)}`,
  );
}

/** The alias is a CNAME record, to which no resolver adds a search domain. */
export function* checkExternalName(view: ClusterView, service: Service): Iterable<Fault> {
  const { type, externalName = '' } = service.spec;
  // Only the apiserver can use a loopback address, as it does for the metrics of simulated nodes. It asks no DNS.
  if (type !== 'ExternalName' || (externalName === '127.0.0.1' && service.metadata.namespace === 'kube-system')) return;
  const setName = (name: string): string => replaceCommand(service, '/spec/externalName', name);
  if (/^\d+(\.\d+){3}$/.test(externalName)) {
    const text = `has the address ${externalName} as its externalName, but DNS looks it up as a host name`;
    const advice = note('Use a host name. An address needs a Service without a selector, and an EndpointSlice.');
    return yield noteOn(service, 'ExternalName', text, `${advice}\n${setName('HOST')}`);
  }
  const [, name, namespace = service.metadata.namespace] =
    /^([\w-]+)(?:\.([\w-]+)(?:\.svc)?)?$/.exec(externalName) ?? [];
  const isMeant = ({ metadata }: Service): boolean =>
    metadata.name === name && metadata.namespace === namespace && metadata.uid !== service.metadata.uid;
  if (name === undefined || !(view.snapshot.allServices ?? view.list('Service')).some(isMeant)) return;
  const text = `has the externalName ${externalName}, which does not resolve without the domain of the cluster`;
  const advice = note('If the cluster has another DNS domain than cluster.local, use that one.');
  yield noteOn(service, 'ExternalName', text, `${advice}\n${setName(`${name}.${namespace}.svc.cluster.local`)}`);
}
