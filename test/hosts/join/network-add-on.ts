import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

// A network add-on that works as Flannel's host-gw does. `install` copies the plugins to the host. `run` reads the nodes
// through the apiserver's Service, writes a configuration from its node's podCIDR, and adds routes to the other nodes.
const { NODE_NAME: own, IPAM_FOLDER: dataDir, KUBERNETES_SERVICE_HOST: apiserver } = process.env;

interface Node {
  metadata: { name: string };
  spec: { podCIDR?: string };
  status: { addresses: { type: string; address: string }[] };
}

async function request(path: string, patch?: object): Promise<unknown> {
  const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
  const response = await fetch(`https://${apiserver}/api/v1/${path}`, {
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/strategic-merge-patch+json' },
    ...(patch && { method: 'PATCH', body: JSON.stringify(patch) }),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

async function setUpOwnNode(subnet: string): Promise<void> {
  const ipam = { type: 'host-local', ranges: [[{ subnet }]], dataDir };
  const plugins = [
    { type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam },
    { type: 'portmap', capabilities: { portMappings: true } },
  ];
  writeFileSync('/etc/cni/net.d/new', JSON.stringify({ cniVersion: '0.3.1', name: 'cbr0', plugins }));
  renameSync('/etc/cni/net.d/new', '/etc/cni/net.d/10-test.conflist');
  const condition = { type: 'NetworkUnavailable', status: 'False', reason: 'AddOnIsUp' };
  await request(`nodes/${own}/status`, {
    metadata: { annotations: { 'example.com/backend': 'host-gw' } },
    status: { conditions: [condition] },
  });
}

if (process.argv[2] === 'install') cpSync('/plugins', '/opt/cni/bin', { recursive: true });
else {
  process.on('SIGTERM', () => process.exit(0));
  for (const done = new Set<string>(); ; await sleep(1_000)) {
    for (const { metadata, spec, status } of ((await request('nodes')) as { items: Node[] }).items) {
      const address = status.addresses.find(({ type }) => type === 'InternalIP')?.address;
      if (done.has(metadata.name) || spec.podCIDR === undefined || address === undefined) continue;
      if (metadata.name === own) await setUpOwnNode(spec.podCIDR);
      else execFileSync('ip', ['route', 'replace', spec.podCIDR, 'via', address]);
      done.add(metadata.name);
    }
  }
}
