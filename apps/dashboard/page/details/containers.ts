import type { Container, ContainerStatus, Pod } from '@wherry/api';
import { podSpecOf } from '@wherry/api/pod-logic';
import type { VNode } from 'preact';
import { html } from 'htm/preact';
import type { KubeObject } from '../client/resource.ts';
import { State } from '../ui/badge.ts';
import { formatValue, type Fact } from './describe.ts';
import { labelOf } from './label-of.ts';
import { probeFacts } from './probes.ts';

/** Shows the containers of a pod and their states. For a workload, shows the containers in its pod template. */
export function Containers({ object }: { readonly object: KubeObject }): VNode | null {
  const spec = podSpecOf(object);
  const containers = [spec?.initContainers, spec?.containers, spec?.ephemeralContainers].flatMap(
    (list) => (list ?? []) as Container[],
  );
  if (containers.length === 0) return null;
  const status = object['status'] as Pod['status'];
  const statuses = [
    status?.initContainerStatuses,
    status?.containerStatuses,
    status?.ephemeralContainerStatuses,
  ].flat();
  return html`<section>
    <h2>Containers</h2>
    <ul class="containers">
      ${containers.map((container) => {
        const found = statuses.find((one) => one?.name === container.name);
        const isInit = spec?.initContainers?.includes(container) === true;
        const facts = [...(found === undefined ? [] : stateFacts(found)), ...specFacts(container)];
        return html`<li key=${container.name}>
          <div class="containers-head">
            <strong>${container.name}</strong>${isInit && html`<span class="muted">init container</span>`}
            ${found && html`<${ContainerState} status=${found} />`}
          </div>
          <dl>${facts.map(([label, value]) => html`<dt>${label}</dt><dd>${value}</dd>`)}</dl>
        </li>`;
      })}
    </ul>
  </section>`;
}

function ContainerState({ status }: { readonly status: ContainerStatus }): VNode {
  const { state: { running, waiting, terminated } = {}, ready, restartCount } = status;
  const state =
    running !== undefined && !ready
      ? html`<${State} text="Running, not ready" tone="warning" />`
      : html`<${State} text=${running === undefined ? ((waiting ?? terminated)?.reason ?? 'Waiting') : 'Running'} />`;
  return html`${state}${restartCount > 0 && html`<span class="muted">${restartCount === 1 ? '1 restart' : `${restartCount} restarts`}</span>`}`;
}

function stateFacts({ state, lastState }: ContainerStatus): Fact[] {
  const facts: (readonly [string, string | undefined])[] = [
    ['Message', state?.waiting?.message],
    ['Started', formatValue(state?.running?.startedAt)],
    ['Ended', describeEnd(state)],
    ['Last run', describeEnd(lastState)],
  ];
  return facts.filter((fact): fact is Fact => Boolean(fact[1]));
}

function describeEnd(state: ContainerStatus['state']): string | undefined {
  if (state?.terminated === undefined) return undefined;
  const { exitCode, reason, finishedAt, message } = state.terminated;
  return [`exit code ${exitCode}`, reason, formatValue(finishedAt), message].filter(Boolean).join(', ');
}

function specFacts(container: Container): Fact[] {
  const {
    name: _name,
    image = '',
    ports = [],
    env = [],
    volumeMounts = [],
    command = [],
    args = [],
    resources: { requests, limits, claims } = {},
    ...rest
  } = container;
  const lines = (texts: readonly string[]): string => texts.join('\n');
  const facts: Fact[] = [
    ['Image', image],
    ['Command', lines(command)],
    ['Arguments', lines(args)],
    ['Ports', ports.map(formatPort).join(', ')],
    [
      'Environment',
      lines(
        env.map(({ name, value = '', valueFrom }) =>
          valueFrom ? `${name} from ${formatValue(valueFrom)}` : `${name}=${value}`,
        ),
      ),
    ],
    [
      'Mounts',
      lines(
        volumeMounts.map(
          (mount) =>
            `${mount.mountPath} from ${[mount.name, mount.subPath].filter(Boolean).join('/')} (${mount.readOnly ? 'ro' : 'rw'})`,
        ),
      ),
    ],
    ['Requests', formatValue(requests)],
    ['Limits', formatValue(limits)],
    ['Resource claims', formatValue(claims)],
    ...probeFacts(container),
    ...Object.entries(rest)
      .filter(([field]) => !/^terminationMessage|Probe$|^lifecycle$/.test(field))
      .map(([field, value]): Fact => [labelOf(field), formatValue(value)]),
  ];
  return facts.filter(([, value]) => value !== '' && value !== '{}');
}

function formatPort({ containerPort, protocol, name, hostPort }: NonNullable<Container['ports']>[number]): string {
  let text = `${containerPort}/${protocol ?? 'TCP'}`;
  if (name) text += ` (${name})`;
  if (hostPort) text += ` on host port ${hostPort}`;
  return text;
}
