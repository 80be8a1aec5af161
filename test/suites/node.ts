import { containerd, disks, onRuntime } from './presets.ts';
import type { Suite } from './suite.ts';

const onUpstream = { ...onRuntime('upstream'), programs: [...containerd, ...disks, 'kube-apiserver'] };

/** The suites of test/node. */
export const nodeSuites: readonly Suite[] = [
  {
    name: 'kubelet',
    level: 'all',
    minutes: 7,
    files: 'test/node/kubelet/*.test.ts',
    covers: ['apps/kubelet', 'packages/streaming'],
    ...onRuntime('docker'),
  },
  {
    name: 'kubelet-containerd',
    level: 'all',
    minutes: 6,
    files: 'test/node/kubelet/!(our-cli-*|local-devices|static-pods|shutdown).test.ts',
    covers: ['apps/kubelet/src/runtime', 'packages/grpc/src/cri'],
    ...onRuntime('containerd-2.1'),
    isBundled: true,
  },
  {
    name: 'kubelet-containerd-1.7',
    level: 'soak',
    minutes: 6,
    files: 'test/node/kubelet/*.test.ts',
    covers: [],
    ...onRuntime('containerd-1.7'),
  },
  {
    name: 'runtimes',
    level: 'all',
    minutes: 4,
    files: 'test/node/runtimes/{contract,cri-messages,containerd-node}.test.ts',
    covers: ['apps/kubelet/src/{runtime,images}', 'packages/grpc/src/cri'],
    programs: [...containerd, 'cri-api.proto', 'runc', 'openssl'],
    isBundled: true,
  },
  {
    name: 'runtime-hosts',
    level: 'all',
    minutes: 4,
    files: 'test/node/runtimes/{cni,single-host}.test.ts',
    covers: ['apps/kubelet/src/network', 'packages/cni', 'apps/wherry/src/runtimes'],
    programs: [...containerd, 'openssl'],
  },
  {
    name: 'csi',
    level: 'all',
    minutes: 5,
    files: 'test/node/plugins/csi-{driver,volumes,bad-input,lost-node}.test.ts',
    covers: ['apps/kubelet/src/{volumes,plugins}', 'examples/csi-loop'],
    isBundled: true,
    ...onRuntime('docker'),
  },
  {
    name: 'csi-crashes',
    level: 'all',
    minutes: 3,
    files: 'test/node/plugins/csi-crashes.test.ts',
    covers: ['apps/kubelet/src/volumes/csi'],
    isBundled: true,
    ...onRuntime('docker'),
  },
  {
    name: 'devices',
    level: 'all',
    minutes: 1,
    files: 'test/node/plugins/{device-plugin,messages}.test.ts',
    covers: ['apps/kubelet/src/plugins', 'packages/grpc/src/kubelet-plugins'],
    programs: ['kube-apiserver'],
    isBundled: true,
  },
  {
    name: 'plugins-containerd',
    level: 'all',
    minutes: 2,
    files: 'test/node/plugins/{csi-volumes,csi-manifest,device-plugin}.test.ts',
    covers: ['apps/kubelet/src/runtime/cri', 'examples/csi-loop'],
    ...onRuntime('containerd-2.1'),
    isBundled: true,
  },
  {
    name: 'plugins-upstream',
    level: 'soak',
    minutes: 15,
    files: 'test/node/plugins/!(csi-crashes|csi-driver|messages).test.ts',
    covers: [],
    ...onUpstream,
  },
];
