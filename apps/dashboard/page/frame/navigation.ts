import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useState } from 'preact/hooks';
import { clusterName } from '../client/cluster-name.ts';
import { host } from '../client/host.ts';
import { linkTo, useAddress } from '../state/address.ts';
import { findKind, useKinds } from '../state/discovery.ts';
import { Icon } from '../ui/icon.ts';

interface Entry {
  readonly title: string;
  readonly path: string;
  /** A custom resource without which the entry is hidden. */
  readonly needs?: { readonly group: string; readonly plural: string };
}

function gatewayEntry(title: string): Entry {
  const needs = { group: 'gateway.networking.k8s.io', plural: title.toLowerCase() };
  return { title, path: `/objects/${needs.group}/v1/${needs.plural}`, needs };
}

/**
 * The entries of the navigation: the main views, and the kinds that most people use. All other kinds are in the list of
 * all kinds.
 */
const groups: readonly { readonly title?: string; readonly entries: readonly Entry[] }[] = [
  {
    entries: [
      { title: 'Overview', path: '/' },
      { title: 'Nodes', path: '/nodes' },
      { title: 'Events', path: '/objects/core/v1/events' },
    ],
  },
  {
    title: 'Understand',
    entries: [
      { title: 'Live picture', path: '/picture' },
      { title: 'How a pod is born', path: '/tour' },
      { title: 'Lessons', path: '/lessons' },
    ],
  },
  {
    title: 'Workloads',
    entries: [
      { title: 'Pods', path: '/objects/core/v1/pods' },
      { title: 'Deployments', path: '/objects/apps/v1/deployments' },
      { title: 'StatefulSets', path: '/objects/apps/v1/statefulsets' },
      { title: 'DaemonSets', path: '/objects/apps/v1/daemonsets' },
      { title: 'Jobs', path: '/objects/batch/v1/jobs' },
      { title: 'CronJobs', path: '/objects/batch/v1/cronjobs' },
    ],
  },
  {
    title: 'Network',
    entries: [
      { title: 'Services', path: '/objects/core/v1/services' },
      { title: 'Ingresses', path: '/objects/networking.k8s.io/v1/ingresses' },
      ...['Gateways', 'HTTPRoutes', 'GRPCRoutes'].map(gatewayEntry),
    ],
  },
  {
    title: 'Configuration and storage',
    entries: [
      { title: 'ConfigMaps', path: '/objects/core/v1/configmaps' },
      { title: 'Secrets', path: '/objects/core/v1/secrets' },
      { title: 'Volume claims', path: '/objects/core/v1/persistentvolumeclaims' },
    ],
  },
  { entries: [{ title: 'All kinds', path: '/kinds' }] },
];

/** The navigation. In a narrow window, a button opens it. */
export function Navigation(): VNode {
  const { path } = useAddress();
  const [isOpen, setOpen] = useState(false);
  const { kinds } = useKinds();
  const isServed = ({ needs }: Entry): boolean => needs === undefined || findKind(kinds, needs) !== undefined;
  const isCurrent = (entry: Entry): boolean =>
    path === entry.path || (entry.path !== '/' && path.startsWith(`${entry.path}/`));
  return html`<nav class=${isOpen ? 'navigation open' : 'navigation'} aria-label="Views"
    onKeyDown=${(event: KeyboardEvent) => event.key === 'Escape' && setOpen(false)}>
    ${isOpen && html`<div class="navigation-backdrop" onClick=${() => setOpen(false)}></div>`}
    <div class="navigation-head">
      <a class="brand" href=${linkTo('/')} onClick=${() => setOpen(false)}><img src=${host.urlOfFile('/page/icon.svg')} alt="" width="24" height="24" />Wherry</a>
      <button class="icon-button navigation-toggle" aria-expanded=${isOpen ? 'true' : 'false'} aria-label="Views"
        onClick=${() => setOpen(!isOpen)}><${Icon} name=${isOpen ? 'close' : 'menu'} /></button>
    </div>
    <div class="navigation-entries" onClick=${() => setOpen(false)}>
      ${clusterName() !== '' && html`<p class="cluster-name" title=${clusterName()}>Cluster <b>${clusterName()}</b></p>`}
      ${groups.map(
        ({ title, entries }) => html`<section key=${title}>
          ${title && html`<h2>${title}</h2>`}
          ${entries
            .filter(isServed)
            .map(
              (entry) =>
                html`<a key=${entry.path} href=${linkTo(entry.path)} aria-current=${isCurrent(entry) ? 'page' : undefined}>${entry.title}</a>`,
            )}
        </section>`,
      )}
    </div>
  </nav>`;
}
