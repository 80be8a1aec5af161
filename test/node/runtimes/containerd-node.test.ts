// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { chmodSync, copyFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pods, type Container, type Pod } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type KubeletNode, startKubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { programPath } from '../../harness/programs.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';
import { deletePods, isRunning } from './support.ts';

let node: KubeletNode;
const shell = (script: string, more: Partial<Container> = {}): Container[] => [
  { name: 'app', image: node.image, command: ['sh', '-c', script], ...more },
];
const waiting = ({ status }: Pod) => status?.containerStatuses?.[0]?.state?.waiting;
const imageVolume = (subPath?: string) => ({
  containers: shell('exec 2>&1; ls /tools/usr/bin/cat; echo > /tools/x; sleep 1000', {
    volumeMounts: [{ name: 'v', mountPath: '/tools', subPath }],
  }),
  volumes: [{ name: 'v', image: { reference: node.image, pullPolicy: 'Never' } }],
});

describe.each(['containerd-1.7', 'containerd-2.1'] as const)('a node with %s', (name) => {
  beforeAll(async () => {
    node = await startKubeletNode(
      ['--container-log-max-size=8Ki', '--container-log-max-files=3', '--cgroup-root=/cri'],
      name,
    );
  });
  afterAll(() => node?.close());

  test('the kubelet waits for a socket that is missing or has no CRI, and names the reason', async () => {
    const containerd = node.runtime.containerd!;
    await containerd.kill();
    node.spawnKubelet();
    await eventually(() => expect(node.kubeletLog()).toMatch(/ECONNREFUSED.*waiting for the container runtime/));
    containerd.disabled = ['io.containerd.grpc.v1.cri'];
    await containerd.start();
    await eventually(() =>
      expect(node.kubeletLog()).toContain('does not serve the Container Runtime Interface v1; for containerd, remove'),
    );
    await containerd.kill();
    containerd.disabled = [];
    await containerd.start();
    await node.assignPodCidr();
    await node.readiness('True');
  });

  test('kill -9 of containerd or the kubelet restarts no pod', async () => {
    await node.create('steady', {
      containers: shell('sleep 1000', { ports: [{ containerPort: 80, hostPort: 8080 }] }),
    });
    const before = await node.pod('steady', isRunning);
    const ids = await node.runtime.ids({ pod: 'steady' });
    await node.runtime.kill();
    await node.create('meanwhile', {});
    await node.runtime.start();
    await node.pod('meanwhile', isRunning);
    await node.killKubelet();
    await node.startKubelet();
    await node.create('afterwards', {});
    await node.pod('afterwards', isRunning);
    const { status } = await node.pod('steady', isRunning);
    expect([status?.podIP, status?.containerStatuses]).toEqual([
      before.status?.podIP,
      before.status?.containerStatuses,
    ]);
    expect(await node.runtime.ids({ pod: 'steady' })).toEqual(ids);
    expect((await node.exec('steady', ['sh', '-c', 'echo alive'])).output).toBe('alive\n');
    expect(await node.run('iptables-save', '-t', 'nat')).toContain(`${status?.podIP}:80`);
  });

  test('logs are rotated, and read across their files', async () => {
    const script =
      'for round in 1 2 3; do i=0; while [ $i -lt 300 ]; do echo $round $((i += 1)); done; until [ -e /$round ]; do sleep 0.1; done; done; echo end; sleep 1000';
    await node.create('talks', { containers: shell(script) });
    const { metadata } = await node.pod('talks', isRunning);
    const files = () => readdirSync(join(node.rootDir, `logs/pods/default_talks_${metadata.uid}/app`)).sort();
    for (const round of [1, 2, 3]) {
      const before = files().at(-1);
      await eventually(() => expect(files().at(-1)).not.toBe(before));
      await eventually(() => expect(files()[0]).toBe('0.log'));
      await node.exec('talks', ['sh', '-c', `: > /${round}`]);
    }
    await eventually(async () => expect(await node.logs('talks', 'tailLines=2')).toBe('3 300\nend\n'));
    await eventually(() => expect(files().length).toBe(3));
    const lines = (await node.logs('talks')).split('\n');
    expect([lines[0], lines.length]).toEqual(['2 1', 602]);
  });

  test('an image volume is mounted, or refused with the version that lacks it', async () => {
    await node.create('whole', imageVolume());
    await node.create('part', imageVolume('usr'));
    const part = await node.pod('part', (pod) => waiting(pod)?.reason === 'CreateContainerConfigError');
    const missing = name === 'containerd-1.7' ? 'image volumes' : 'a subPath of an image volume';
    expect(waiting(part)?.message).toMatch(new RegExp(`^containerd \\S+ does not support ${missing}$`));
    if (name === 'containerd-1.7') return;
    await node.pod('whole', isRunning);
    await eventually(async () =>
      expect(await node.logs('whole')).toMatch(/^\/tools\/usr\/bin\/cat\n.*Read-only file system/),
    );
  });

  test('security settings reach the process', async () => {
    const script = 'cat /proc/self/status; cat /proc/keys /proc/timer_list; ls /dev; echo > /x || echo read-only';
    const run = async (pod: string, securityContext: Container['securityContext']): Promise<string> => {
      await node.create(pod, { restartPolicy: 'Never', containers: shell(script, { securityContext }) });
      await node.pod(pod, ({ status }) => status?.phase === 'Succeeded');
      return node.logs(pod);
    };
    const restricted = await run('restricted', {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'], add: ['NET_BIND_SERVICE'] },
      seccompProfile: { type: 'RuntimeDefault' },
    });
    for (const part of ['CapEff:\t0000000000000400', 'NoNewPrivs:\t1', 'Seccomp:\t2', 'read-only'])
      expect(restricted).toContain(part);
    expect(restricted).not.toMatch(/Timer List|^kmsg$/m);
    expect(await run('privileged', { privileged: true })).toMatch(/Timer List[^]*^kmsg$/m);
  });

  // Debian 12's runc cannot map the ids of mounts.
  const runc = programPath('runc');
  test.runIf(name === 'containerd-2.1' && existsSync(runc))('each pod without hostUsers has its own ids', async () => {
    const containerd = node.runtime.containerd!;
    const { path } = containerd;
    await deletePods(node);
    await containerd.kill();
    // This runc needs a newer libseccomp than the host has. The sandbox of the tests has its own copy of /etc.
    copyFileSync(`${runc}/lib/libseccomp.so.2`, join(containerd.folder, 'libseccomp.so.2'));
    const ldconfig = (folder = '') =>
      node.run('unshare', '--mount', 'sh', '-ec', `mount -t tmpfs tmpfs /var/cache; ldconfig -X ${folder}`);
    await ldconfig(containerd.folder);
    // The users of the pod must reach its root file system.
    chmodSync(node.rootDir, 0o711);
    onTestFinished(async () => {
      await containerd.kill();
      containerd.path = path;
      await ldconfig();
      await containerd.start();
    });
    containerd.path = `${runc}/bin:${path}`;
    await containerd.start();
    const volume = { volumes: [{ name: 'd', emptyDir: {} }], hostUsers: false };
    const containers = shell('echo > /d/file; cat /proc/self/uid_map; sleep 1000', {
      volumeMounts: [{ name: 'd', mountPath: '/d' }],
    });
    const maps = await Promise.all(
      ['mapped-1', 'mapped-2'].map(async (pod) => {
        await node.create(pod, { ...volume, containers });
        await node.pod(pod, isRunning);
        await eventually(async () => expect(await node.logs(pod)).toMatch(/^ +0 +\d{10} +65536\n$/));
        return node.logs(pod);
      }),
    );
    expect(maps[0]).not.toBe(maps[1]);
    await deletePods(node);
  });

  test.runIf(name === 'containerd-1.7')('the node is not ready while containerd hangs, and recovers', async () => {
    node.runtime.signal('SIGSTOP');
    try {
      await node.create('patient', {});
      await node.readiness('False', 'container runtime is down');
    } finally {
      node.runtime.signal('SIGCONT');
    }
    await node.readiness('True');
    await node.pod('patient', isRunning);
    expect((await node.pod('steady', isRunning)).status?.containerStatuses?.[0]?.restartCount).toBe(0);
  });

  test('many pods that are created and deleted at once leave nothing behind', async () => {
    await deletePods(node);
    const count = isSoak && name === 'containerd-2.1' ? 100 : 20;
    await Promise.all(Array.from({ length: count }, (_, index) => node.create(`many-${index}`, {})));
    // The deletion begins while some pods run and others still start.
    const running = async () => (await node.client.resource(pods).list()).items.filter(isRunning).length;
    await eventually(async () => expect(await running()).toBeGreaterThan(count / 2), 280_000);
    await deletePods(node);
    const mounts = readFileSync('/proc/self/mounts', 'utf8')
      .split('\n')
      .filter((line) => line.includes(node.rootDir));
    expect({
      containers: await node.runtime.containerd?.ctr('containers', 'list', '--quiet'),
      traces: await node.traces(),
      mounts,
      logs: ['pods', 'containers'].flatMap((folder) => readdirSync(join(node.rootDir, 'logs', folder))),
      cgroups: await node.run('find', '/sys/fs/cgroup', '-path', '*/cri/*', '-type', 'd', '-name', 'pod*'),
    }).toEqual({ containers: '', traces: [], mounts: [], logs: [], cgroups: '' });
  }, 600_000);
});
