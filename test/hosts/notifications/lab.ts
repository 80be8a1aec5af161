import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { peerSpec } from '../../harness/hosts/peers.ts';
import { startHostsOnLoopDisks } from '../../harness/hosts/power-cuts.ts';
import { RebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';
import { buildTarball, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { Ntfy } from '../../harness/network/ntfy.ts';
import { eventually } from '../../harness/wait.ts';

export const topic = 'private-topic-7f3a';
export const heartbeatTopic = 'private-heartbeat-91c2';
export const longWaitMs = 280_000;

export interface Lab extends AsyncDisposable {
  readonly power: RebootingHosts;
  readonly owner: Owner;
  readonly hosts: readonly [Host, Host, Host];
  readonly ntfy: Ntfy;
  /** The address of the test's servers. */
  readonly address: string;
  /** Writes hosts.yaml with other fields of `notifications`, and applies it. */
  apply(notifications: object, tarball?: string): Promise<string>;
  /** Waits for the next messages, and returns them as `TITLE\nTEXT`, without the name of the sender. */
  take(count: number): Promise<string[]>;
  deploy(name: string, replicas: number, container?: object, namespace?: string): Promise<void>;
  /** Waits until no host has an open problem, and expects that `take` has seen all messages. */
  expectQuiet(): Promise<void>;
}

/** Starts ntfy, and three control planes with the tarball, systemd and a disk each. */
export async function startLab(settings: object): Promise<Lab> {
  const [hosts, tarball] = await Promise.all([startHostsOnLoopDisks(3), buildTarball()]);
  const owner = new Owner(hosts);
  await owner.setUp();
  const address = hosts.fabric.address(254);
  const ntfy = await Ntfy.start(address);
  const urls = { url: ntfy.urlOf(topic), heartbeatUrl: `${ntfy.urlOf(heartbeatTopic)}/trigger` };
  const cluster = { controllerManager: { extraArgs: { 'node-monitor-grace-period': '30s' } } };
  const kubelet = { nodeRegistration: { kubeletExtraArgs: { 'eviction-pressure-transition-period': '5s' } } };
  const fields = Object.fromEntries(hosts.all.map(({ name }) => [name, kubelet]));
  const apply = (notifications: object, path = tarball): Promise<string> => {
    owner.describe(path, { cluster, fields, list: { notifications: { ...urls, ...settings, ...notifications } } });
    return owner.applyOk('--update-settings');
  };
  await apply({});
  await loadPeerImage(hosts.all);
  await owner.kubectl(['taint', 'nodes', '--all', 'node-role.kubernetes.io/control-plane-']);
  const power = new RebootingHosts(hosts, owner, tarball);
  let taken = 0;
  const unread = async (): Promise<string[]> =>
    (await ntfy.read(topic)).slice(taken).map(({ title = '', message }) => `${title.replace(/^.*: /, '')}\n${message}`);
  return {
    power,
    owner,
    hosts: hosts.all as Lab['hosts'],
    ntfy,
    address,
    apply,
    async take(count) {
      await eventually(`${count} more messages`, async () => (await unread()).length >= count, longWaitMs);
      const messages = (await unread()).slice(0, count);
      taken += count;
      console.log(messages.join('\n\n'));
      return messages;
    },
    deploy: (...args) => deploy(owner, ...args),
    async expectQuiet() {
      const sinceMs = Date.now();
      await eventually(async () => {
        for (const { checkedAtMs, entries } of await readLedgers(owner, hosts.all))
          expect({ isNew: checkedAtMs > sinceMs, entries }).toEqual({ isNew: true, entries: [] });
      }, longWaitMs);
      expect(await unread()).toEqual([]);
    },
    async [Symbol.asyncDispose]() {
      await ntfy[Symbol.asyncDispose]();
      await power[Symbol.asyncDispose]();
    },
  };
}

export function readShared(owner: Owner, key: string): Promise<string> {
  return owner.kubectl(['-nkube-system', 'get', 'configmap/wherry-notifications', `--output=jsonpath={.data.${key}}`]);
}

async function readLedgers(owner: Owner, hosts: readonly Host[]) {
  const ofHosts = hosts.map(({ virtual }) =>
    readFileSync(virtual.pathOf('/run/wherry/notification-record.json'), 'utf8'),
  );
  return [JSON.parse(await readShared(owner, 'ledger')), ...ofHosts.map((text) => JSON.parse(text).ledger)];
}

async function deploy(owner: Owner, name: string, replicas: number, container = {}, namespace = 'default') {
  const labels = { app: name };
  const pod = peerSpec();
  const template = { metadata: { labels }, spec: { ...pod, containers: [{ ...pod.containers[0], ...container }] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name, namespace }, spec };
  await owner.kubectl(['apply', '-f', '-'], JSON.stringify(deployment));
}
