import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { toLayer, writeImageArchive } from '@wherry/grpc/cri';
import { createPauseLayer } from '../../../../apps/kubelet/src/runtime/pause-elf.ts';
import { hideKernelParameters, upstreamKubeletSettings } from '../../../harness/node/upstream-kubelet.ts';
import { programPath } from '../../../harness/programs.ts';
import { eventually } from '../../../harness/wait.ts';
import type { Terminal } from '../terminal.ts';

export const containerdSocket = '/run/k3s/containerd/containerd.sock';
const agent = '/var/lib/rancher/k3s/agent';
const pauseImage = 'docker.io/rancher/mirrored-pause:3.6';

const cri = 'plugins."io.containerd.grpc.v1.cri"';
const containerdSettings = `version = 2
root = "${agent}/containerd"
state = "${dirname(containerdSocket)}"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.nri.v1.nri"]
grpc.address = "${containerdSocket}"
[${cri}]
sandbox_image = "${pauseImage}"
restrict_oom_score_adj = true
cni.bin_dir = "${programPath('cni-plugins')}"
cni.conf_dir = "${agent}/etc/cni/net.d"
`;

const kubeletSettings = {
  ...upstreamKubeletSettings,
  containerRuntimeEndpoint: `unix://${containerdSocket}`,
  authentication: { x509: { clientCAFile: '/var/lib/rancher/k3s/server/tls/ca.crt' } },
  clusterDNS: ['10.43.0.10'],
  clusterDomain: 'cluster.local',
};

const ipam = { type: 'host-local', subnet: '10.42.0.0/24' };
const podNetwork = {
  cniVersion: '1.0.0',
  name: 'cbr0',
  plugins: [{ type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam }],
};

/** Starts a cluster of upstream's daemons on a host, with the folders, labels, ranges and unit of k3s. */
export async function installStandIn(terminal: Terminal): Promise<void> {
  const { host } = terminal;
  const layers = [toLayer(await createPauseLayer())];
  const files = {
    '/var/lib/etc-systemd/system/k3s.service': unitFor(host.address),
    '/etc/rancher/k3s/containerd.toml': containerdSettings,
    '/etc/rancher/k3s/hide-parameters': hideKernelParameters('$1'),
    '/var/lib/kubelet/config.yaml': JSON.stringify(kubeletSettings),
    [`${agent}/etc/cni/net.d/10-flannel.conflist`]: JSON.stringify(podNetwork),
    [`${agent}/pause.tar`]: writeImageArchive([
      { names: [pauseImage], configuration: { Entrypoint: ['/pause'] }, layers },
    ]),
  };
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(host.virtual.pathOf(path)), { recursive: true });
    await writeFile(host.virtual.pathOf(path), content);
  }
  const load = `ctr --address=${containerdSocket} --namespace=k8s.io images import`;
  await terminal.ok(`systemctl enable --now k3s
    kubectl apply -f ${join(import.meta.dirname, 'objects.yaml')}
    ${load} ${agent}/pause.tar
    docker save wherry-test/postgres:1 | ${load} -`);
  await eventually(() => terminal.ok(`kubectl wait --for=condition=Ready node/${host.name}`));
  await terminal.ok(`kubectl label nodes --all node-role.kubernetes.io/control-plane=true node.kubernetes.io/instance-type=k3s
    kubectl annotate nodes --all 'k3s.io/node-args=["server"]' flannel.alpha.coreos.com/backend-type=vxlan`);
}

/** Gives a claim the folder and the volume that the provisioner of k3s would create. */
export async function provision(terminal: Terminal, namespace: string, name: string): Promise<void> {
  const uid = await eventually(() =>
    terminal.ok(`kubectl -n ${namespace} get pvc ${name} -o jsonpath={.metadata.uid}`),
  );
  const path = `/var/lib/rancher/k3s/storage/pvc-${uid}_${namespace}_${name}`;
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [terminal.host.name] }];
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `pvc-${uid}`, annotations: { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' } },
    spec: {
      storageClassName: 'local-path',
      persistentVolumeReclaimPolicy: 'Delete',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      claimRef: { namespace, name, uid },
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
  await terminal.ok(`install -d -m 700 ${dirname(path)}; install -d -m 777 ${path}`);
  await terminal.ok('kubectl create -f -', JSON.stringify(volume));
}

function unitFor(address: string): string {
  return `[Service]
Type=notify
NotifyAccess=all
Environment=PATH=${programPath('kube-apiserver/bin')}:/usr/local/bin:/usr/sbin:/usr/bin
ExecStart=sh -ec 'sh -e /etc/rancher/k3s/hide-parameters $$(mktemp -dp /run); exec ${join(import.meta.dirname, 'daemons')} ${address}'
KillMode=process
Delegate=yes
TasksMax=infinity
TimeoutStartSec=280
[Install]
WantedBy=multi-user.target
`;
}
