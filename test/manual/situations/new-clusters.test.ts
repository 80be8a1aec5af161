// The blocks that create a cluster of their own. Each test removes its cluster.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import type { RebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';
import { blockWith, readPage } from '../../harness/pages/markdown.ts';
import { PageShell, type Reader } from '../../harness/pages/shell.ts';
import { programPath } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { rootOn, startLab } from './lab.ts';
import { Story } from './story.ts';
import { newFolder, newReader, type } from './typing.ts';

const story = new Story('new-clusters');

describe('on hosts with the tarball', () => {
  let lab: RebootingHosts;
  let host1: Host;
  let host2: Host;
  let first: Reader;
  let second: Reader;

  beforeAll(async () => {
    lab = await startLab(2, { families: [4, 6] });
    [host1, host2] = lab.hosts.all as [Host, Host];
    [first, second] = [rootOn(host1), rootOn(host2)];
    for (const reader of [first, second]) await type(reader, `tar -xzf ${lab.tarball}; wherry-*/install.sh`);
  });
  afterAll(() => lab?.[Symbol.asyncDispose]());

  test('docs/settings.md creates a cluster from the file that it shows', async () => {
    resetAfterwards(first);
    await type(first, 'cat > cluster.yaml', blockWith(readPage('docs/settings.md'), 'kind: ClusterConfiguration'));
    await story.follow('docs/settings.md', first);
    expect(await type(first, 'kubectl get nodes -l disk=ssd')).toContain('host1');
  });

  test('docs/high-availability.md creates a cluster with a virtual IP', async () => {
    resetAfterwards(first);
    const values = { '192.168.1.50': lab.hosts.fabric.address(50) };
    await story.follow('docs/high-availability.md', first, { values });
  });

  test('docs/host-networks.md creates a cluster on the address of a second interface', async () => {
    resetAfterwards(first);
    await type(first, 'ip link add vpn0 type veth peer name vpn1; ip link set vpn0 up; ip link set vpn1 up');
    await type(first, 'ip address add 100.64.0.11/32 dev vpn0');
    await story.follow('docs/host-networks.md', first);
    expect(await type(first, 'kubectl get nodes -o wide')).toContain('100.64.0.11');
  });

  test('docs/wireguard.md creates a cluster with its device', async () => {
    resetAfterwards(first);
    await story.follow('docs/wireguard.md', first);
  });

  test('docs/ipv6.md creates a cluster with both families, and joins it over IPv6', async () => {
    resetAfterwards(first, second);
    const page = 'docs/ipv6.md';
    await story.followByLine(page, [[first], []], {});
    const printed = await type(first, 'wherry token create --print-join-command');
    const [, TOKEN = '', HASH = ''] = /--token[ =](\S+).*sha256:(\w+)/s.exec(printed)!;
    await story.followByLine(page, [[], [second]], { values: { '2001:db8::10': host1.addressOf(6), TOKEN, HASH } });
  });

  test('docs/runtimes.md gives the runtime a proxy', async () => {
    // No image is pulled, so the proxy gets no request.
    const values = { 'unit=containerd': 'unit=docker', 'proxy.example.com': '127.0.0.1' };
    await story.follow('docs/runtimes.md', first, { block: 'HTTP_PROXY', values });
    expect(await type(first, 'docker info')).toContain('127.0.0.1:3128');
  });

  test('docs/runtimes.md creates both kinds of cluster on containerd', async () => {
    await host2.useContainerd('containerd-1.7');
    const socket = host2.runtimeEndpoint.replace('unix://', '');
    const reader = rootOn(host2, [`PATH=/usr/local/bin:${programPath('containerd-1.7')}:/usr/sbin:/usr/bin`]);
    await type(reader, `mkdir -p /run/containerd; ln -sf ${socket} /run/containerd/containerd.sock`);
    // Without the plugins in a usual folder, `up` would install them. The host shares /opt with the machine.
    await type(reader, `mount -t tmpfs tmpfs /opt; mkdir /opt/cni; ln -s ${programPath('cni-plugins')} /opt/cni/bin`);
    const options = { block: 'wherry up' };
    await story.followByLine('docs/runtimes.md', [[reader], []], options);
    await type(reader, 'wherry down');
    await story.followByLine('docs/runtimes.md', [[], [reader]], options);
  });
});

test('docs/tilt-and-skaffold.md and docs/named-clusters.md run an image from a registry on this machine', async () => {
  const here = { ...newReader(), cwd: newFolder() };
  // An engine that Wherry starts has no bridge, and so publishes no port.
  const shell = new PageShell(newFolder(), here);
  onTestFinished(() => shell.end());
  shell.start('dockerd');
  await eventually(() => type(here, 'docker info'));
  const configuration = '{version: 0.1, storage: {inmemory: {}}, http: {addr: ":5000"}}';
  await type(
    here,
    `cp "$(command -v docker-registry)" registry; cat > config.yaml
    tar -ch registry config.yaml $(ldd registry | grep -o '/[^ ]*') |
      docker import --change 'CMD ["/registry", "serve", "/config.yaml"]' - registry:2
    docker tag registry:2 localhost:5000/app`,
    configuration,
  );
  await story.follow('docs/tilt-and-skaffold.md', here);
  await story.follow('docs/named-clusters.md', here);
  await eventually(async () => expect(await type(here, 'kubectl get pod app')).toContain('Running'));
  await type(here, 'wherry down --name dev');
});

test('no block was left out', () => expect(story.leftOut()).toEqual([]));

function resetAfterwards(...readers: Reader[]): void {
  onTestFinished(async () => {
    for (const reader of readers.toReversed()) await type(reader, 'wherry reset --yes');
  });
}
