import type { Service } from '@wherry/api';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { commandWords } from '../../../ui/command-words.ts';
import { Dialog } from '../../../ui/dialog.ts';
import { SourceLink } from '../../code/source-link.ts';
import type { NodeInfo } from '../../model/picture-model.ts';
import type { ServiceItem } from '../model/services.ts';
import { ruleSectionsOf, sources, type RuleSection } from './sections.ts';

interface Props {
  readonly service: ServiceItem & { readonly object: Service };
  /** Empty if the user may not list the nodes. */
  readonly nodes: readonly NodeInfo[];
  /** The address of the Service's details. */
  readonly href: string;
  readonly onClose: () => void;
}

const maxLines = 24;

/** Shows the iptables rules that kube-proxy makes for a Service. They follow the Service and its endpoints. */
export function RulesDialog({ service, nodes, href, onClose }: Props): VNode {
  const { name, object, slices } = service;
  const endpointNode = slices?.flatMap(({ endpoints }) => endpoints ?? []).find((one) => one.nodeName)?.nodeName;
  const nodeName = endpointNode ?? nodes[0]?.name ?? '';
  const sections = useMemo(() => sectionsOf(service, nodeName), [service, nodeName]);
  // The form closes the dialog, which returns the focus to the Service.
  const actions = html`<a class="button" href=${href}>Details of the Service</a>
    <form method="dialog"><button class="button">Close</button></form>`;
  const rules = html`<p>No program listens at the address of a Service. kube-proxy writes these iptables rules on each node, and the
      kernel applies them to each new connection. ${describeNodes(nodes)}</p>
    ${sections.map((section) => html`<${Section} key=${section.title} ...${section} />`)}
    <p class="picture-quiet">kube-proxy's own code has computed the rules in this page, ${nodeName ? `for the node ${nodeName}` : 'for any node'}.
      It assumes the mode iptables and default flags, and knows no other Service, no zone and no address of the node. On a real node,
      <code> --cluster-cidr</code> adds rules for clients that are no pods.</p>
    <p>Read the code that makes <${SourceLink} path=${sources.ports.source}>the rules of a port<//>, or
      ${' '}<${SourceLink} path=${sources.balancer.source}>picks an endpoint<//>.</p>`;
  return html`<div class="application-rules">
    <${Dialog} title=${`kube-proxy's rules for Service ${name}`} actions=${actions} onClose=${onClose}>
      <div class="application-rules-text" tabindex="0" role="group" aria-label="Rules">
        ${slices === undefined && html`<p>The rules depend on EndpointSlices, which you may not list.</p>`}
        ${slices !== undefined && (sections.length === 0 ? html`<p>${explainNoRules(object)}</p>` : rules)}
      </div>
    <//>
  </div>` as VNode;
}

function sectionsOf({ object, slices }: Props['service'], nodeName: string): RuleSection[] {
  if (slices === undefined) return [];
  const view = { service: object, slices };
  const ofIPv6 = ruleSectionsOf(view, 6, nodeName).map((one) => ({ ...one, title: `IPv6: ${one.title}` }));
  return [...ruleSectionsOf(view, 4, nodeName), ...ofIPv6];
}

function Section({ title, text, lines }: RuleSection): VNode {
  return html`<section>
    <h3>${title}</h3>
    <p>${text}</p>
    <pre>${lines.slice(0, maxLines).map(RuleLine)}</pre>
    ${lines.length > maxLines && html`<p class="picture-quiet">and ${lines.length - maxLines} more rules</p>`}
  </section>` as VNode;
}

/** The comment is faint and the target is bold, so that the eye finds what a rule does. */
function RuleLine(line: string): VNode {
  const targetAt = line.lastIndexOf(' -j ');
  const [start, comment, matches] = line
    .slice(0, targetAt)
    .split(/( -m comment --comment (?:".*?"|\S+))/)
    .map(commandWords);
  const target = commandWords(line.slice(targetAt));
  return html`<code>${start}<span class="picture-quiet">${comment}</span>${matches}<b>${target}</b></code>` as VNode;
}

function describeNodes(nodes: readonly NodeInfo[]): string {
  const hasOnlyRealNodes = nodes.length > 0 && nodes.every(({ hasProxy }) => hasProxy);
  return hasOnlyRealNodes ? '' : 'Simulated nodes have no kernel, and do not install the rules.';
}

function explainNoRules({ spec }: Service): string {
  if (spec.type === 'ExternalName') return `There are no rules. DNS answers with the name ${spec.externalName}.`;
  if (spec.clusterIP === 'None')
    return 'There are no rules, because a headless Service has no address. DNS answers with the addresses of its pods.';
  return 'There are no rules. kube-proxy ignores a Service that has the label service.kubernetes.io/service-proxy-name.';
}
