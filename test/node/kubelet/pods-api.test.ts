import { Pod } from '@wherry/api';
import { decodeProtobufMessage } from '@wherry/api/protobuf';
import { GrpcClient } from '@wherry/grpc';
import { podsService } from '@wherry/grpc/kubelet-plugins/pods';
import { expect, onTestFinished, test } from 'vitest';
import { startKubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

function describe(bytes: Buffer): string {
  if (bytes.length === 0) return '-';
  const { metadata, status } = decodeProtobufMessage(Pod, bytes) as Pod;
  return `${metadata.name} ${status?.phase}`;
}

test('an agent on the node lists, gets and watches the pods', async () => {
  const node = await startKubeletNode([]);
  onTestFinished(() => node.close());
  await node.startKubelet();
  const containers = [{ name: 'app', image: node.image, command: ['sleep', '1000'] }];
  await node.create('first', { containers, terminationGracePeriodSeconds: 0 });
  const { metadata } = await node.pod('first', (pod) => pod.status?.phase === 'Running');

  using api = new GrpcClient(`unix://${node.rootDir}/root/pods-api/pods-api.sock`, podsService, 60_000);
  await eventually(async () => expect((await api.call('ListPods', {})).pods.map(describe)).toEqual(['first Running']));
  expect(describe((await api.call('GetPod', { podUID: metadata.uid })).pod)).toBe('first Running');
  await expect(api.call('GetPod', { podUID: 'x' })).rejects.toThrow('pod with UID x not found');

  const seen: string[] = [];
  const stop = new AbortController();
  const watching = api.follow('WatchPods', {}, ({ type, pod }) => seen.push(`${type} ${describe(pod)}`), stop.signal);
  await eventually(() => expect(seen.slice(0, 2)).toEqual(['ADDED first Running', 'INITIAL_SYNC_COMPLETE -']));
  await node.create('second', { containers });
  await node.client.raw({ method: 'DELETE', path: '/api/v1/namespaces/default/pods/first' });
  const later = ['ADDED second Pending', 'MODIFIED second Running', expect.stringMatching(/^DELETED first/)];
  await eventually(() => expect(seen).toEqual(expect.arrayContaining(later)));
  stop.abort();
  await watching;
});
