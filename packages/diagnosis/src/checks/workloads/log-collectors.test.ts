import { expect, test } from 'vitest';
import { examine } from '../../index.ts';

/** @param mounts paths of the host, each with `:` and the path in the container if that differs */
function notesOf(runtime: string, mounts: string[], phase = 'Running') {
  const paths = mounts.map((mount) => mount.split(':'));
  const volumes = paths.map(([path], index) => ({ name: `v${index}`, hostPath: { path } }));
  const volumeMounts = paths.map((pair, index) => ({ name: `v${index}`, mountPath: pair.at(-1) }));
  const spec = { nodeName: 'a', volumes, containers: [{ name: 'read', volumeMounts }] };
  const objects = [
    { kind: 'Node', metadata: { name: 'a' }, status: { nodeInfo: { containerRuntimeVersion: `${runtime}://1` } } },
    { kind: 'Pod', metadata: { name: 'collector', namespace: 'logs' }, spec, status: { phase } },
  ];
  const { notes } = examine({ nowMs: 0, objects, lists: [], logs: {}, unreadable: [] });
  return notes.filter(({ reason }) => reason === 'DockerLogsNotMounted');
}

test.for([
  { runtime: 'docker', mounts: ['/var/log'], notes: 1 },
  { runtime: 'docker', mounts: ['/var/log/pods/', '/var/log/containers', '/run/docker.sock'], notes: 1 },
  { runtime: 'docker', mounts: ['/var/log', '/var/lib/docker/containers:/logs'], notes: 1 },
  { runtime: 'docker', mounts: ['/var/log', '/var/lib/docker/containers'], notes: 0 },
  { runtime: 'docker', mounts: ['/var/log', '/var/lib'], notes: 0 },
  { runtime: 'docker', mounts: ['/var/log', '/mnt/engine/containers'], notes: 0 },
  { runtime: 'docker', mounts: ['/var/log/journal'], notes: 0 },
  { runtime: 'containerd', mounts: ['/var/log'], notes: 0 },
])('a pod on $runtime that mounts $mounts gets $notes notes', ({ runtime, mounts, notes }) => {
  expect(notesOf(runtime, mounts)).toHaveLength(notes);
});

test('a collector that has failed gets the note, whose repair grants nothing when it is pasted', () => {
  const [note] = notesOf('docker', ['/var/log'], 'Failed');
  expect(note?.repair).not.toMatch(/^[^#]/m);
});
