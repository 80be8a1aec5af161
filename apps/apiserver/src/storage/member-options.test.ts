import { expect, test } from 'vitest';
import { embeddedStoreOptions, type MemberFlags } from './member-options.ts';

const alone: MemberFlags = {
  etcdName: 'default',
  etcdInitialCluster: {},
  etcdInitialClusterState: 'new',
  etcdInitialClusterToken: 'etcd-cluster',
  etcdListenPeerUrls: undefined,
  etcdInitialAdvertisePeerUrls: undefined,
  etcdListenClientUrls: undefined,
  etcdAdvertiseClientUrls: undefined,
};
const three: MemberFlags = {
  ...alone,
  etcdName: 'a',
  etcdInitialCluster: { a: 'https://10.0.0.1:2380', b: 'https://10.0.0.2:2380', c: 'https://[fd00::3]:2380' },
};

test('without a cluster, the store has a single member', () => {
  expect(embeddedStoreOptions(alone)).toEqual({
    name: 'default',
    cluster: undefined,
    clientUrls: [],
    listenClient: undefined,
  });
  expect(embeddedStoreOptions({ ...alone, etcdListenClientUrls: 'https://127.0.0.1:2379' }).listenClient).toEqual({
    host: '127.0.0.1',
    port: 2379,
  });
});

test('the address of the member comes from the cluster if no flag sets it', () => {
  expect(embeddedStoreOptions({ ...three, etcdListenClientUrls: 'https://10.0.0.1:2379' })).toEqual({
    name: 'a',
    cluster: {
      initialCluster: {
        a: ['https://10.0.0.1:2380'],
        b: ['https://10.0.0.2:2380'],
        c: ['https://[fd00::3]:2380'],
      },
      initialClusterState: 'new',
      initialClusterToken: 'etcd-cluster',
      listenPeer: { host: '10.0.0.1', port: 2380 },
    },
    clientUrls: ['https://10.0.0.1:2379'],
    listenClient: { host: '10.0.0.1', port: 2379 },
  });
  const told = embeddedStoreOptions({
    ...three,
    etcdName: 'c',
    etcdInitialClusterState: 'existing',
    etcdListenPeerUrls: 'https://0.0.0.0:2380',
    etcdListenClientUrls: 'https://[::]:2379',
    etcdAdvertiseClientUrls: 'https://c.example.com:2379',
  });
  expect(told.listenClient).toEqual({ host: '::', port: 2379 });
  expect(told.clientUrls).toEqual(['https://c.example.com:2379']);
  expect(told.cluster).toMatchObject({ initialClusterState: 'existing', listenPeer: { host: '0.0.0.0', port: 2380 } });
});

test.each<[string, Partial<MemberFlags>]>([
  ['couldn\'t find local name "x" in the initial cluster configuration', { etcdName: 'x' }],
  [
    '--etcd-initial-cluster has a=https://10.0.0.1:2380 but missing from --etcd-initial-advertise-peer-urls=https://10.0.0.9:2380',
    { etcdInitialAdvertisePeerUrls: 'https://10.0.0.9:2380' },
  ],
  [
    '--etcd-listen-peer-urls: URL scheme must be https: http://10.0.0.1:2380',
    { etcdListenPeerUrls: 'http://10.0.0.1:2380' },
  ],
  ['--etcd-initial-cluster: URL must have a port: https://10.0.0.1', { etcdInitialCluster: { a: 'https://10.0.0.1' } }],
  ['--etcd-listen-client-urls: URL must not contain a path: https://h:1/x', { etcdListenClientUrls: 'https://h:1/x' }],
  [
    '--etcd-listen-peer-urls: only one URL is allowed: https://h:1,https://h:2',
    { etcdListenPeerUrls: 'https://h:1,https://h:2' },
  ],
])('invalid flags are rejected: %s', (message, given) => {
  expect(() => embeddedStoreOptions({ ...three, ...given })).toThrow(message);
});

test('a listen address for other members needs a cluster', () => {
  expect(() => embeddedStoreOptions({ ...alone, etcdListenPeerUrls: 'https://h:1' })).toThrow(
    'needs --etcd-initial-cluster',
  );
});
