// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pods } from '@wherry/api';
import { writeFileAtomicallySync } from '@wherry/basics';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { damages } from '../../harness/file-damage.ts';
import { type KubeletNode, startKubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';
import { deletePods, isRunning } from './support.ts';

describe.each(['docker', 'containerd-2.1'] as const)('a network add-on with %s', (name) => {
  const isDocker = name === 'docker';
  let node: KubeletNode;
  const file = (path: string): string => join(node.rootDir, path);
  const addresses = (): string[] =>
    existsSync(file('ipam/pods')) ? readdirSync(file('ipam/pods')).filter((one) => /^\d/.test(one)) : [];
  const calls = (): string => readFileSync(file('calls'), 'utf8');
  const configure = (text: string): void =>
    writeFileAtomicallySync(join(node.runtime.cniFolder, '10-pods.conflist'), text);
  const network = (...more: object[]): string => {
    const ipam = { type: 'host-local', ranges: [[{ subnet: '10.244.9.0/24' }]], dataDir: file('ipam') };
    const plugins = [
      { type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam },
      { type: 'portmap', capabilities: { portMappings: true } },
      { type: 'bandwidth', capabilities: { bandwidth: true } },
      ...more,
    ];
    return JSON.stringify({ cniVersion: '1.1.0', name: 'pods', plugins });
  };
  /** Makes the plugin `moody` run these commands before it answers. */
  const setMood = (commands: string): void => writeFileSync(file('mood'), commands);

  beforeAll(async () => {
    node = await startKubeletNode(['--pod-network-backend=cni', '--runtime-request-timeout=20s'], name);
    mkdirSync(node.runtime.cniFolder, { recursive: true });
    const plugin = `#!/bin/sh
input=$(cat); echo "$CNI_COMMAND $CNI_ARGS $input" >> ${file('calls')}; . ${file('mood')}
case $CNI_COMMAND in ADD) echo "$input" | ${process.execPath} -p 'JSON.stringify(JSON.parse(fs.readFileSync(0)).prevResult)' ;; esac\n`;
    writeFileSync(file('plugins/moody'), plugin, { mode: 0o755 });
    setMood('');
    node.spawnKubelet();
  });
  afterAll(() => node?.close());

  test('the node is not ready until a configuration appears, and only pods in the host network run', async () => {
    await node.readiness(
      'False',
      'NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: ',
    );
    await node.create('installer', { hostNetwork: true });
    await node.create('first', {});
    await node.pod('installer', isRunning);
    expect(await node.event('first', 'NetworkNotReady')).toMatch(
      /^network is not ready: container runtime network not ready: /,
    );
    configure('{"name": "pods", "plugins": [');
    await node.readiness('False', isDocker ? 'invalid network configuration' : 'cni plugin not initialized');
    configure(network({ type: 'moody' }));
    await node.readiness('True');
    const { status, metadata } = await node.pod('first', isRunning);
    expect(addresses()).toEqual([status?.podIP]);
    expect((await node.exec('first', ['cat', '/etc/hosts'])).output).toContain(`${status?.podIP}\tfirst`);
    for (const part of ['K8S_POD_NAME=first', 'K8S_POD_NAMESPACE=default', `K8S_POD_UID=${metadata.uid}`])
      expect(calls()).toContain(part);
    expect(await node.run('ip', '-o', 'link')).not.toContain('wherry0');
  });

  test.runIf(isDocker).each(Object.entries(damages))(
    'a pod whose attachment is %s keeps running, and later releases its address and port',
    async (_, damage) => {
      const ports = [{ containerPort: 80, hostPort: 8765 }];
      await node.create('lost', {
        containers: [{ name: 'app', image: node.image, command: ['sleep', '1000'], ports }],
      });
      const { metadata, status } = await node.pod('lost', isRunning);
      const containers = await node.runtime.ids({ pod: 'lost' });
      await node.killKubelet();
      damage(file(`root/network/cni/${metadata.uid}_0.json`));
      node.spawnKubelet();
      await node.create('later', {});
      await node.pod('later', isRunning);
      expect(await node.runtime.ids({ pod: 'lost' })).toEqual(containers);
      for (const pod of ['lost', 'later']) await node.client.resource(pods).delete(pod, { namespace: 'default' });
      await Promise.all([node.gone('lost'), node.gone('later')]);
      expect(addresses()).not.toContain(status?.podIP);
      expect(await node.run('iptables-save')).not.toContain('--dport 8765');
    },
  );

  test("a pod has the mounts of Calico's manifest: the host's /proc, a lock file, and one whose mounts reach the host", async () => {
    mkdirSync(file('calico'));
    await node.run('mount', '--bind', '--make-rshared', file('calico'), file('calico'));
    const paths = { run: file('calico'), proc: '/proc', lock: file('xtables.lock') };
    const volumeMounts = [
      // Docker cannot start privileged containers on a host without CAP_SYS_RESOURCE, and only these may be Bidirectional.
      { name: 'run', mountPath: '/run/calico', mountPropagation: isDocker ? 'HostToContainer' : 'Bidirectional' },
      { name: 'proc', mountPath: '/nodeproc', readOnly: true },
      { name: 'lock', mountPath: '/run/xtables.lock' },
    ];
    const command = ['cat', '/proc/self/mountinfo', '/nodeproc/1/cmdline', '/run/xtables.lock'];
    await node.create('calico', {
      hostNetwork: true,
      restartPolicy: 'Never',
      containers: [
        { name: 'app', image: node.image, command, volumeMounts, securityContext: { privileged: !isDocker } },
      ],
      volumes: Object.entries(paths).map(([volume, path]) => ({
        name: volume,
        hostPath: { path, type: volume === 'lock' ? 'FileOrCreate' : '' },
      })),
    });
    await node.pod('calico', ({ status }) => status?.phase === 'Succeeded');
    const log = await node.logs('calico');
    expect(log).toMatch(isDocker ? / \/run\/calico \S+ master:/ : / \/run\/calico \S+ shared:/);
    expect(log).toContain(readFileSync('/proc/1/cmdline', 'utf8'));
  });

  test("a pod reports an address of each family, first that of the node's family", async () => {
    const ipv4 = '[{"subnet":"10.244.9.0/24"}]';
    const dualStack = `[{"subnet":"fd00:244::/64"}],${ipv4}`;
    configure(network({ type: 'moody' }).replace(ipv4, dualStack));
    // containerd reads a changed configuration in the background.
    await eventually(async () => {
      await node.create('dual', {});
      const { status } = await node.pod('dual', isRunning);
      await node.client.resource(pods).delete('dual', { namespace: 'default' });
      await node.gone('dual');
      expect(status?.podIPs?.map(({ ip }) => ip).join()).toMatch(/^10\.244\.9\.\d+,fd00:244::\w+$/);
    });
    configure(network({ type: 'moody' }));
  });

  test('the plugins open host ports and limit the bandwidth', async () => {
    const annotations = { 'kubernetes.io/ingress-bandwidth': '2M', 'kubernetes.io/egress-bandwidth': '3M' };
    const container = {
      name: 'app',
      image: node.image,
      command: ['sleep', '1000'],
      ports: [{ containerPort: 80, hostPort: 8080 }],
    };
    await node.create('limited', { containers: [container] }, { annotations });
    const { status } = await node.pod('limited', isRunning);
    expect(await node.run('iptables-save', '-t', 'nat')).toContain(
      `--dport 8080 -j DNAT --to-destination ${status?.podIP}:80`,
    );
    expect((await node.run('tc', 'qdisc')).match(/rate \w+/g)?.sort()).toEqual(['rate 2Mbit', 'rate 3Mbit']);
    await node.create('unreasonable', {}, { annotations: { 'kubernetes.io/ingress-bandwidth': '1' } });
    await node.event('unreasonable', 'FailedCreatePodSandBox', 'unreasonably small');
    await node.client.resource(pods).delete('unreasonable', { namespace: 'default' });
    await node.gone('unreasonable');
  });

  test.runIf(isDocker)('a restarted kubelet keeps the addresses, checks the pods and collects garbage', async () => {
    const before = await node.pod('first', isRunning);
    const [sandbox] = await node.runtime.ids({ pod: 'first', container: 'POD' });
    await node.killKubelet();
    rmSync(file('calls'));
    setMood('[ $CNI_COMMAND != CHECK ] || { echo \'{"code":11,"msg":"the route is gone"}\'; exit 1; }');
    await node.startKubelet();
    expect(await node.event('first', 'FailedCheckPodNetwork')).toBe(
      'plugin type="moody" failed (check): the route is gone',
    );
    await eventually(() =>
      expect(calls()).toMatch(new RegExp(`^GC .*"cni.dev/valid-attachments":.*"containerID":"${sandbox}"`, 'm')),
    );
    expect(calls()).not.toMatch(/^(ADD|DEL)/m);
    expect((await node.pod('first', isRunning)).status?.containerStatuses).toEqual(before.status?.containerStatuses);
  });

  test.each([
    [
      'fails',
      'echo \'{"cniVersion":"1.1.0","code":11,"msg":"no luck"}\'; exit 1',
      'plugin type="moody" failed (add): no luck',
    ],
    ['hangs', 'exec sleep 999', isDocker ? 'failed (add): took longer than 20000 ms' : 'DeadlineExceeded'],
  ])('a plugin that %s gives an event, and the pod starts when the plugin works again', async (pod, commands, text) => {
    setMood(`[ $CNI_COMMAND != ADD ] || { ${commands}; }`);
    await node.create(pod, {});
    await node.event(pod, 'FailedCreatePodSandBox', text);
    setMood('');
    const { status } = await node.pod(pod, isRunning);
    expect(addresses()).toContain(status?.podIP);
  });

  test('a pod is deleted only when the plugins have released its network, and nothing remains', async () => {
    setMood('[ $CNI_COMMAND != DEL ] || exit 1');
    await node.client.resource(pods).delete('first', { namespace: 'default' });
    await node.event('first', 'FailedKillPod', 'failed to destroy network for sandbox');
    // The owner removes the broken plugin from the list.
    configure(network());
    await node.gone('first');
    await deletePods(node);
    expect([addresses(), await node.traces(), await node.runtime.ids({ all: true })]).toEqual([[], [], []]);
    expect(await node.run('iptables-save', '-t', 'nat')).not.toContain('8080');
  });

  test('the node is not ready again when the configuration is removed', async () => {
    rmSync(join(node.runtime.cniFolder, '10-pods.conflist'));
    await node.readiness('False', 'NetworkPluginNotReady');
  });
});

describe.each(['docker', 'containerd-2.1'] as const)('the built-in network with %s', (name) => {
  let node: KubeletNode;
  const file = (): string => join(node.runtime.cniFolder, '00-wherry.conflist');
  const read = () => JSON.parse(readFileSync(file(), 'utf8')) as { plugins: { mtu?: number }[] };
  const chain = (...plugins: object[]): void =>
    writeFileAtomicallySync(file(), JSON.stringify({ ...read(), plugins: [read().plugins[0], ...plugins] }));

  beforeAll(async () => {
    node = await startKubeletNode([], name);
    mkdirSync(node.runtime.cniFolder, { recursive: true });
    if (name === 'docker') writeFileSync(file(), '');
    await node.startKubelet();
  });
  afterAll(() => node?.close());

  test('add-ons find the backend of iptables', async () => {
    expect(await node.run('iptables-save', '-t', 'mangle')).toContain(':KUBE-IPTABLES-HINT');
  });

  test('chained plugins stay when the kubelet changes the file, and are called', async () => {
    chain(
      { type: 'tuning', sysctl: { 'net.core.somaxconn': '777' } },
      { type: 'bandwidth', capabilities: { bandwidth: true } },
    );
    await node.killKubelet();
    await node.startKubelet(['--network-mtu=1300']);
    await eventually('the file has the new MTU', () => expect(read().plugins[0]?.mtu).toBe(1300));
    await node.create('tuned', {}, { annotations: { 'kubernetes.io/egress-bandwidth': '10M' } });
    await node.pod('tuned', isRunning);
    expect((await node.exec('tuned', ['cat', '/proc/sys/net/core/somaxconn'])).output).toBe('777\n');
    expect((await node.traces()).join()).toContain('bwp');
  });

  test.runIf(name === 'docker')('a pod waits while a chained plugin fails', async () => {
    chain({ type: 'absent' });
    await node.create('waiting', {});
    await node.event('waiting', 'FailedCreatePodSandBox', 'failed to find plugin "absent"');
    chain();
    await node.pod('waiting', isRunning);
  });

  test('deleted pods leave nothing of the plugins', async () => {
    await deletePods(node);
    await eventually('nothing is left', async () => expect(await node.traces()).toEqual([]));
  });
});
