import { eventually } from '../wait.ts';
import type { Host } from './host.ts';
import { peerImage } from './peers.ts';

/** Creates a pod with a persistent volume on a worker, and writes a file to the volume. */
export async function createDatabase(controlPlane: Host, worker: Host): Promise<void> {
  const labels = { app: 'db' };
  const container = { name: 'db', image: peerImage, imagePullPolicy: 'Never', command: ['sleep', 'infinity'] };
  const spec = {
    terminationGracePeriodSeconds: 0,
    nodeSelector: { 'kubernetes.io/hostname': worker.name },
    containers: [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const statefulSet = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db' },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  };
  await controlPlane.kubectl(['create', '--validate=false', '-f', '-'], { input: JSON.stringify(statefulSet) });
  await inDatabase(controlPlane, 'echo precious > /data/file');
}

/** Returns the file in the volume. This works only if the apiserver and the kubelet trust and reach each other. */
export function readDatabase(controlPlane: Host): Promise<string> {
  return inDatabase(controlPlane, 'cat /data/file');
}

/** Returns the container of the pod and the time of its start, as its Docker engine reports them. */
export async function databaseContainers({ engine: { docker } }: Host): Promise<string[]> {
  const all = await docker.listContainers({ all: true, filters: { label: ['io.kubernetes.pod.name=db-0'] } });
  const details = await Promise.all(all.map(({ Id }) => docker.getContainer(Id).inspect()));
  return details.map(({ Id, State }) => `${Id} ${State.Status} since ${State.StartedAt}`).toSorted();
}

/** Waits until `wherry status` finds no problem and no warning on these hosts. */
export async function allIsWell(hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    const isWell = async (): Promise<boolean> => {
      const status = await host.wherryOk(['status']);
      if (/ warn /.test(status)) throw new Error(status);
      return true;
    };
    await eventually(`${host.name} has no problem`, isWell, 240_000);
  }
}

async function inDatabase(controlPlane: Host, script: string): Promise<string> {
  const exec = async () => ({ output: await controlPlane.kubectl(['exec', 'db-0', '--', 'sh', '-c', script]) });
  return (await eventually('a command runs in the pod', exec, 240_000)).output;
}
