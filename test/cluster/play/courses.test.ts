// Steps from exercises of public courses, in which a simulated cluster can easily mislead a learner.
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { claim, mounts, pod, shell, startLearner } from './learner.ts';

vi.setConfig({ testTimeout: 180_000 });
const never = { restartPolicy: 'Never' };
const hostVolume = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'notes' },
  spec: {
    storageClassName: 'local-path',
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    claimRef: { namespace: 'default', name: 'notes' },
    hostPath: { path: '/srv/notes' },
  },
};

function reader(name: string, node: string): object {
  return pod(name, shell('sleep inf', mounts({ notes: '/notes' })), {
    nodeSelector: { 'kubernetes.io/hostname': node },
    volumes: [{ name: 'notes', persistentVolumeClaim: { claimName: 'notes' } }],
  });
}

test('a PersistentVolume with a hostPath has other files on each node', async () => {
  await using user = await startLearner({ lifelike: true });
  await user.apply(hostVolume, claim('notes'), reader('a', 'node-0'), reader('b', 'node-0'), reader('c', 'node-1'));
  await user.sees('get pods', /(.*Running.*\n){3}/);
  await user.kubectl('exec a -- touch /notes/monday');
  expect(await user.kubectl('exec b -- ls /notes')).toBe('monday\n');
  expect(await user.kubectl('exec c -- ls /notes')).toBe('');
});

test('a PersistentVolume with a hostPath keeps the files that were saved without lifelike', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'courses-'));
  const store = { path: folder.path };
  {
    await using user = await startLearner({ store });
    await user.apply(hostVolume, claim('notes'), reader('a', 'node-0'));
    await user.sees('get pods', 'Running');
    await user.kubectl('exec a -- touch /notes/monday');
  }
  await using user = await startLearner({ store, lifelike: true });
  await user.sees('exec a -- ls /notes', 'monday');
});

test('the files of an image get a note only where the real image may have more', async () => {
  await using user = await startLearner({ lifelike: true });
  const spec = { automountServiceAccountToken: false, volumes: [{ name: 'logs', emptyDir: {} }] };
  await user.apply(
    pod('box', shell('sleep inf')),
    pod('web', { image: 'nginx', ...mounts({ logs: '/var/log' }) }, spec),
  );
  await user.sees('get pods', /(.*Running.*\n){2}/);
  expect(await user.exec('box', 'ls | xargs')).toMatchObject({
    stdout: 'bin dev etc home lib lib64 proc root sys tmp usr var\n',
    stderr: '',
  });
  expect((await user.exec('box', 'ls /lib')).stderr).toContain('does not simulate the other files');
  expect((await user.exec('web', 'ls')).stderr).toContain('does not simulate the other files');
  expect((await user.exec('web', 'touch /mnt/a; ls /mnt /tmp /var/log')).stderr).toBe('');
  const { stderr } = await user.exec('web', 'cat /var/run/secrets/kubernetes.io/serviceaccount/token');
  expect(stderr).toContain('No such file');
  expect(stderr).not.toContain('simulate');
});

test('nginx exits for an option that it does not have', async () => {
  await using user = await startLearner({ lifelike: true });
  await user.apply(
    pod('a', { image: 'nginx', args: ['--port=81'] }, never),
    pod('b', { image: 'nginx', command: ['nginx', '-g', 'daemon', 'off;'] }, never),
    pod('c', { image: 'nginx', args: ['-qc/etc/my.conf', '-g', 'daemon off;'] }, never),
  );
  await user.sees('get pods', /(.*Error.*\n){2}.*Running/);
  expect(await user.kubectl('logs a')).toBe('nginx: invalid option: "-"\n');
  expect(await user.kubectl('logs b')).toBe('nginx: invalid option: "off;"\n');
  expect(await user.kubectl('logs c')).toContain('does not simulate nginx with these arguments');
});

test('people get a warning about missing components, and programs that list all pods do not', async () => {
  await using user = await startLearner({ lifelike: true });
  const warningOf = async (command: string) => (await user.attempt(command)).stderr;
  expect(await warningOf('get pods -A')).toContain('run without pods');
  expect(await warningOf('get serviceaccounts -A')).toContain('run without service accounts');
  expect(await warningOf('create ingress shop --rule=shop.example/=shop:80')).toContain('an Ingress controller');
  expect(await warningOf('get pods -A -o json')).toBe('');
  expect(await warningOf('get pods -A -l app=shop')).not.toContain('Warning');
});
