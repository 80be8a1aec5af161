import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import Docker from 'dockerode';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { up } from '../../harness/hosts/one-host.ts';
import { checkoutRoot, kubectl, wherry } from '../../harness/programs.ts';
import { type ForeignThings, foreignThings } from './foreign.ts';
import { hostState } from '../../harness/hosts/host-state.ts';
import { ok, run } from '../../harness/run.ts';

const docker = new Docker();

beforeAll(async () => {
  await ok(`${checkoutRoot}scripts/down`, ['--delete-volumes']);
});

/** A claim, and a pod that writes a file to its volume. */
const writer = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: kept }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  restartPolicy: Never
  containers:
    - { name: c, image: 'wherry/demo:1', command: [sh, -c, echo precious > /data/file], volumeMounts: [{ name: data, mountPath: /data }] }
  volumes: [{ name: data, persistentVolumeClaim: { claimName: kept } }]
`;

describe('scripts/down', () => {
  test('restores the host and its Docker engine, and deletes the data of volumes only on request', async () => {
    const before = await hostState();
    expect(await up()).toContain('demo answers');
    expect((await hostState())['places']).toHaveLength(5);
    await ok(kubectl, ['apply', '-f', '-'], { input: writer });
    await ok(kubectl, ['wait', 'pod/writer', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=60s']);
    const kept = /^ {2}(\S+) {2}claim default\/kept$/m.exec(await ok(`${checkoutRoot}scripts/down`, []))?.[1];
    expect(readFileSync(`${kept}/file`, 'utf8')).toBe('precious\n');
    await ok(`${checkoutRoot}scripts/down`, ['--delete-volumes']);
    expect(await hostState()).toEqual(before);
  });

  test('can be called without a running cluster', async () => {
    const result = await run(`${checkoutRoot}scripts/down`, []);
    expect(result).toMatchObject({ code: 0 });
    expect(result.stderr).toContain('daemons: none running');
    const engine = await docker.ping().then(
      () => 'left running, because Wherry did not start it',
      () => 'not running',
    );
    expect(result.stderr).toContain(`Docker engine: ${engine}`);
  });

  describe('with other users of Docker and of iptables', () => {
    let foreign: ForeignThings;
    beforeAll(async () => {
      foreign = await foreignThings();
    });
    afterAll(() => foreign.remove());

    test('keeps their container, image, network, rules and /var/lib/kubelet, and restores the host', async () => {
      mkdirSync('/var/lib/kubelet/theirs', { recursive: true });
      onTestFinished(() => rmSync('/var/lib/kubelet', { recursive: true }));
      const before = await hostState();
      await up();
      expect((await run(wherry, ['doctor'])).stdout).toMatch(
        /^kubelet directory +warn +\/var\/lib\/kubelet is in use/m,
      );
      expect(await foreign.undisturbed()).toBe(true);
      await ok(`${checkoutRoot}scripts/down`, []);
      expect(await foreign.undisturbed()).toBe(true);
      expect(await hostState()).toEqual(before);
      expect(readdirSync('/var/lib/kubelet')).toEqual(['theirs']);
    });

    test('keeps the stored data with --keep-data', async () => {
      await up('--no-demo');
      await ok(`${checkoutRoot}apps/wherry/bin/wherry`, ['create', 'configmap', 'kept', '--from-literal=a=1']);
      await ok(`${checkoutRoot}scripts/down`, ['--keep-data']);
      await up('--no-demo');
      expect(
        await ok(`${checkoutRoot}apps/wherry/bin/wherry`, ['get', 'configmap', 'kept', '-o', 'jsonpath={.data.a}']),
      ).toBe('1');
      await ok(`${checkoutRoot}scripts/down`, []);
    });
  });
});
