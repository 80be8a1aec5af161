import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import {
  clusterRoleBindings,
  clusterRoles,
  networkPolicies,
  type Pod,
  pods,
  roleBindings,
  roles,
  secrets,
} from '@wherry/api';
import { readTextFileSync } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { parse } from 'yaml';
import { type DaemonName, daemonNames } from '../../config/extra-args.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { unitName } from '../../daemons/managers/systemd-manager.ts';
import { serviceFilePath } from '../../daemons/service-files.ts';
import { hostRecords } from '../../host/host.ts';
import { mastersKubeconfig } from '../../host/kubeconfigs/admin-files.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { findRunningDaemons, type RunningDaemon } from '../../host/processes/running-daemons.ts';
import type {
  AuditPolicy,
  CisFacts,
  ClusterObjects,
  DaemonFacts,
  EncryptionConfiguration,
  FileFacts,
  FileGroups,
} from './facts.ts';

const unitFolder = '/etc/systemd/system';
const kubeconfigs = ['admin', 'super-admin', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'];

/** Namespaces of the cluster itself. */
const systemNamespaces = ['kube-system', 'kube-public', 'kube-node-lease'];

export async function gatherCisFacts(paths: ClusterPaths): Promise<CisFacts> {
  const daemons = findRunningDaemons(paths).map(daemonFacts);
  const apiserver = daemons.find(({ name }) => name === 'apiserver');
  const kubelet = daemons.find(({ name }) => name === 'kubelet');
  const fileOf = (flag: string): unknown => readYaml(apiserver?.flags.get(flag));
  // Only control planes have the administrator's kubeconfig.
  const isAdmin = existsSync(mastersKubeconfig(paths));
  await using client = isAdmin ? new RestClient(loadKubeconfig({ path: mastersKubeconfig(paths) }).config) : undefined;
  return {
    daemons,
    hostname: hostname().toLowerCase(),
    files: gatherCisFiles(paths, daemons),
    kubelet:
      client === undefined || kubelet === undefined ? undefined : await readKubeletConfiguration(client, kubelet),
    storeHasOwnCa: hasOwnCa(apiserver),
    auditPolicy: fileOf('audit-policy-file') as AuditPolicy | undefined,
    encryption: fileOf('encryption-provider-config') as EncryptionConfiguration | undefined,
    authentication: fileOf('authentication-config') as CisFacts['authentication'],
    authorization: fileOf('authorization-config') as CisFacts['authorization'],
    objects: client === undefined ? undefined : await readObjects(client),
  };
}

/** Reads the flags of a daemon from its command line and the file of --config. */
function daemonFacts({ app, command }: RunningDaemon): DaemonFacts {
  const flags = parseDaemonFlags(command);
  const file = readYaml(flags.get('config'));
  const fromFile = Object.entries(typeof file === 'object' && file !== null && !('kind' in file) ? file : {}).map(
    ([key, value]): [string, string] => [
      key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
      String(value as string | number | boolean),
    ],
  );
  return { name: app as DaemonName, flags: new Map([...fromFile, ...flags]) };
}

/**
 * Parses `--name=value`, `--name value` and `--name`, which means true. Values of repeated flags are joined by commas.
 */
export function parseDaemonFlags(args: readonly string[]): Map<string, string> {
  const flags = new Map<string, string>();
  for (const [index, arg] of args.entries()) {
    const [, name, value] = /^--([^=]+)(?:=([^]*))?$/.exec(arg) ?? [];
    if (name === undefined) continue;
    const next = args[index + 1];
    const given = value ?? (next === undefined || next.startsWith('--') ? 'true' : next);
    const earlier = flags.get(name);
    flags.set(name, earlier === undefined ? given : `${earlier},${given}`);
  }
  return flags;
}

function readYaml(path: string | undefined): unknown {
  return path === undefined || path === '' ? undefined : parse(readTextFileSync(path));
}

function hasOwnCa(apiserver: DaemonFacts | undefined): boolean {
  const [store, clients] = ['etcd-server-trusted-ca-file', 'client-ca-file'].map((flag) => {
    const path = apiserver?.flags.get(flag);
    return path === undefined ? undefined : readFileSync(path, 'utf8').trim();
  });
  return store !== undefined && store !== clients;
}

async function readKubeletConfiguration(client: RestClient, { flags }: DaemonFacts): Promise<CisFacts['kubelet']> {
  const node = flags.get('hostname-override') ?? hostname().toLowerCase();
  const path = `/api/v1/nodes/${node}/proxy/configz`;
  return (await client.request<{ kubeletconfig: Record<string, unknown> }>({ method: 'GET', path })).kubeletconfig;
}

async function readObjects(client: RestClient): Promise<ClusterObjects> {
  const [clusterRoleList, roleList, clusterBindings, bindings, allPods, policies, tokens] = await Promise.all([
    client.resource(clusterRoles).list(),
    client.resource(roles).list(),
    client.resource(clusterRoleBindings).list(),
    client.resource(roleBindings).list(),
    client.resource(pods).list({ fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' }),
    client.resource(networkPolicies).list(),
    client.resource(secrets).list({ fieldSelector: 'type=kubernetes.io/service-account-token' }),
  ]);
  const isUsers = ({ metadata }: Pod): boolean => !systemNamespaces.includes(metadata.namespace ?? '');
  return {
    clusterRoles: clusterRoleList.items,
    roles: roleList.items,
    clusterRoleBindings: clusterBindings.items,
    roleBindings: bindings.items,
    pods: allPods.items.filter(isUsers),
    networkPolicies: policies.items,
    tokenSecrets: tokens.items,
  };
}

function gatherCisFiles(paths: ClusterPaths, daemons: readonly DaemonFacts[]): FileGroups {
  const named = (daemon: DaemonName, flag: string): FileFacts[] =>
    filesAt(daemons.filter(({ name }) => name === daemon).flatMap(({ flags }) => flags.get(flag) ?? []));
  // `up` keeps the flags of all daemons in one file; `init` and `join` have a file or a unit for each daemon.
  const shared = [hostRecords(paths)[0].path];
  const definitionOf = (name: DaemonName): FileFacts[] =>
    filesAt([...shared, serviceFilePath(paths, name), join(unitFolder, unitName(paths, name))]);
  return {
    definitions: new Map(daemonNames.map((name) => [name, definitionOf(name)])),
    storeData: named('apiserver', 'data-dir'),
    kubeconfigs: Object.fromEntries(kubeconfigs.map((name) => [name, filesAt([kubeconfigPath(paths, name)])])),
    pki: filesBelow(paths.pki),
    clientCa: named('kubelet', 'client-ca-file'),
    kubeletConfig: named('kubelet', 'config'),
  };
}

/** Returns the files that exist. */
function filesAt(paths: readonly string[]): FileFacts[] {
  return paths.flatMap((path) => {
    const found = statSync(path, { throwIfNoEntry: false });
    return found === undefined ? [] : { path, mode: found.mode & 0o7777, uid: found.uid, gid: found.gid };
  });
}

function filesBelow(folder: string): FileFacts[] {
  if (filesAt([folder]).length === 0) return [];
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return filesAt([folder, ...names.toSorted().map((name) => join(folder, name))]);
}
