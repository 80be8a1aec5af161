import Docker from 'dockerode';
import { beforeAll, describe, expect, test } from 'vitest';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok, start } from '../../harness/run.ts';
import { type DaemonName, daemonNames, get, killDaemon, pidOf, up } from '../../harness/hosts/one-host.ts';
import { eventually } from '../../harness/wait.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { supervisorManager } from '../../../apps/wherry/src/daemons/managers/supervisor-manager.ts';
import { isSoak } from '../../harness/soak.ts';

const docker = new Docker();

interface Pod {
  metadata: { name: string; uid: string };
  status: {
    podIP: string;
    containerStatuses: { name: string; restartCount: number; ready: boolean; containerID: string }[];
  };
}

beforeAll(async () => {
  await up();
  await ok(kubectl, ['rollout', 'status', 'deployment/demo', '--timeout=60s']);
});

const pods = async (): Promise<Pod[]> =>
  (await get<{ items: Pod[] }>('pods', '-l', 'app=demo')).items.toSorted((a, b) =>
    a.metadata.name.localeCompare(b.metadata.name),
  );
const pod = (name: string): Promise<Pod> => get<Pod>('pod', name);
const idOf = (container: { containerID: string }): string => container.containerID.replace('docker://', '');
/** Returns the properties of pods that must stay equal if only daemons die. */
const identity = (list: Pod[]): unknown =>
  list.map((p) => [
    p.metadata.uid,
    p.status.podIP,
    p.status.containerStatuses.map((c) => [c.containerID, c.restartCount]),
  ]);

async function sandboxOf(p: Pod): Promise<string> {
  const filters = { label: [`io.kubernetes.pod.uid=${p.metadata.uid}`, 'io.kubernetes.docker.type=podsandbox'] };
  return (await docker.listContainers({ filters }))[0]!.Id;
}

describe('self-healing', () => {
  test('restarts a killed container in the same pod with the same address', async () => {
    const before = (await pods())[0]!;
    await docker.getContainer(idOf(before.status.containerStatuses[0]!)).kill();
    const after = await eventually('a restarted container', async () => {
      const p = await pod(before.metadata.name);
      const status = p.status.containerStatuses[0]!;
      return status.restartCount === before.status.containerStatuses[0]!.restartCount + 1 && status.ready && p;
    });
    expect(after.metadata.uid).toBe(before.metadata.uid);
    expect(after.status.podIP).toBe(before.status.podIP);
  });

  test('replaces a deleted pod', async () => {
    const victim = (await pods())[0]!;
    await ok(kubectl, ['delete', 'pod', victim.metadata.name]);
    await ok(kubectl, ['rollout', 'status', 'deployment/demo', '--timeout=60s']);
    const now = await pods();
    expect(now).toHaveLength(3);
    expect(now.map((p) => p.metadata.uid)).not.toContain(victim.metadata.uid);
  });

  test('creates a new sandbox for a pod whose sandbox was killed', async () => {
    const before = (await pods())[0]!;
    const sandbox = await sandboxOf(before);
    await docker.getContainer(sandbox).kill();
    await eventually('a rebuilt pod', async () => {
      const p = await pod(before.metadata.name);
      const status = p.status.containerStatuses[0]!;
      return (
        status.ready && idOf(status) !== idOf(before.status.containerStatuses[0]!) && (await sandboxOf(p)) !== sandbox
      );
    });
    const answer = await fetch(`http://${(await pod(before.metadata.name)).status.podIP}:8080`, {
      signal: AbortSignal.timeout(5_000),
    });
    expect(await answer.text()).toContain(before.metadata.name);
  });

  test('restarts a daemon that hangs', async () => {
    // A supervisor with a shorter limit saves the test from waiting for two minutes.
    await supervisorManager(clusterPaths()).replaceSupervisor({ always: true });
    const hanging = pidOf('kube-proxy')!;
    process.kill(hanging, 'SIGSTOP');
    const supervisor = start(wherry, ['supervise', '--liveness-timeout=15s']);
    try {
      await eventually('another kube-proxy runs', async () => ![hanging, undefined].includes(pidOf('kube-proxy')));
    } finally {
      supervisor.child.kill('SIGKILL');
    }
    expect(supervisor.output()).toContain('kube-proxy no longer answers on /livez and is restarted');
    await eventually('it is healthy', async () => (await fetch('http://127.0.0.1:10256/healthz')).ok);
    await up('--no-demo');
  });

  // Only the loss of the apiserver also makes the other daemons reconnect.
  const killedAlone: readonly DaemonName[] = isSoak ? daemonNames : ['apiserver'];
  const kills = [
    ...killedAlone.map((name) => ({ what: name, names: [name] })),
    { what: 'all daemons', names: daemonNames },
  ];

  describe.each(kills)('after kill -9 of $what', ({ names }) => {
    test('restarts no pod, loses no object and continues to work', async () => {
      await ok(kubectl, ['rollout', 'status', 'deployment/demo', '--timeout=60s']);
      const before = identity(await pods());
      const marker = `marker-${Date.now()}`;
      await ok(kubectl, ['create', 'configmap', marker, '--from-literal=kept=yes']);
      for (const name of names) killDaemon(name);
      await eventually('the daemons are back', () => ok(wherry, ['status']));
      expect(await ok(kubectl, ['get', 'configmap', marker, '-o', 'jsonpath={.data.kept}'])).toBe('yes');
      // New objects are processed, and existing ones are unchanged.
      await ok(kubectl, ['create', 'deployment', marker, '--image=wherry/demo:1']);
      await ok(kubectl, [
        'patch',
        'deployment',
        marker,
        '-p',
        '{"spec":{"template":{"spec":{"containers":[{"name":"demo","imagePullPolicy":"Never"}]}}}}',
      ]);
      await ok(kubectl, ['rollout', 'status', `deployment/${marker}`, '--timeout=90s']);
      await ok(kubectl, ['delete', `deployment/${marker}`, `configmap/${marker}`]);
      expect(identity(await pods())).toEqual(before);
      const clusterIp = await ok(kubectl, ['get', 'svc', 'demo', '-o', 'jsonpath={.spec.clusterIP}']);
      const answer = await fetch(`http://${clusterIp}`, { signal: AbortSignal.timeout(5_000) });
      expect(answer.status).toBe(200);
    });
  });
});
