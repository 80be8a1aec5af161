import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCluster } from '../../../../apps/wherry/src/life-cycle/named-clusters/cluster-record.ts';
import type { LocalNode } from '../../../../apps/wherry/src/life-cycle/named-clusters/local-node.ts';
import { NamedCluster } from '../../../../apps/wherry/src/life-cycle/named-clusters/named-cluster.ts';
import { wherry } from '../../../harness/programs.ts';
import { ok } from '../../../harness/run.ts';

const name = 'real';
export const nodeNames = ['real-1', 'real-2', 'real-3'] as const;
export const [controlPlane, ...workers] = nodeNames;
export const timeoutMs = 800_000;

/** An administrator, so that no write would fail for lack of a permission. */
const auditedUser = 'rehearser';
export const auditedKubeconfig = '/tmp/rehearser.kubeconfig';

interface AuditEvent {
  readonly verb: string;
  readonly requestURI: string;
  readonly user: { readonly username: string };
}

export const wherryOk = (...args: string[]): Promise<string> => ok(wherry, args, { timeoutMs });
const onNode = (node: string, ...command: string[]): Promise<string> =>
  wherryOk('node', 'exec', node, '--', ...command);

export async function createCluster(): Promise<void> {
  await wherryOk('up', `--name=${name}`, `--nodes=${nodeNames.length}`);
  // The default policy leaves out events and leases.
  const policy = {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived'],
    rules: [{ level: 'Metadata', users: [auditedUser] }],
  };
  const path = '/etc/wherry/audit-policy.yaml';
  writeFileSync(join(nodeOf(controlPlane).disk, path), JSON.stringify(policy));
  await onNode(controlPlane, 'wherry', 'settings', 'set', `apiserver.audit-policy-file=${path}`);
  writeFileSync(auditedKubeconfig, await wherryOk('user', 'add', auditedUser, '--role=cluster-admin'), { mode: 0o600 });
}

export async function removeCluster(): Promise<void> {
  await wherryOk('down', `--name=${name}`, '--delete-volumes');
}

/** Kills all processes of a node. `wherry node stop` would also taint it, which nobody does after a real failure. */
export function powerOff(node: string): Promise<void> {
  return nodeOf(node).host.powerOff();
}

/** Returns the running containers of the workers, as the uids of their pods by their IDs. */
export async function containersOfWorkers(): Promise<Map<string, string>> {
  const flags = [
    '--filter=label=io.kubernetes.docker.type=container',
    '--format={{.ID}} {{.Label "io.kubernetes.pod.uid"}}',
  ];
  const lists = await Promise.all(workers.map((node) => onNode(node, 'docker', 'ps', ...flags)));
  return new Map(linesOf(lists.join('')).map((line) => line.split(' ') as [string, string]));
}

export function auditedRequests(): AuditEvent[] {
  const folder = join(nodeOf(controlPlane).disk, 'var/log/wherry/audit');
  const lines = globSync(`${folder}/*.log`).flatMap((file) => linesOf(readFileSync(file, 'utf8')));
  return lines.map((line) => JSON.parse(line) as AuditEvent).filter(({ user }) => user.username === auditedUser);
}

function nodeOf(node: string): LocalNode {
  return new NamedCluster(readCluster(name)!).node({ number: Number(node.split('-')[1]) });
}

function linesOf(text: string): string[] {
  return text.split('\n').filter(Boolean);
}
