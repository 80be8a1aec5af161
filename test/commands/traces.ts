import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import * as api from '@wherry/api';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { run } from '../harness/run.ts';
import { homesFolder } from './accounts.ts';

/** The files, processes and objects at one moment. Each key names one, and the value changes when it does. */
export interface Traces {
  readonly files: ReadonlyMap<string, string>;
  readonly processes: ReadonlyMap<string, string>;
  /** Undefined if no API answers. */
  readonly objects: ReadonlyMap<string, string> | undefined;
}

const resources = [
  api.secrets,
  api.configMaps,
  api.namespaces,
  api.serviceAccounts,
  api.services,
  api.pods,
  api.persistentVolumeClaims,
  api.persistentVolumes,
  api.deployments,
  api.daemonSets,
  api.jobs,
  api.roleBindings,
  api.clusterRoleBindings,
  api.storageClasses,
];
const ignoredFiles = [
  /\/\.(cache(\/wherry(\/compile)?)?|npm(\/.*)?)$/,
  // The supervisor maintains its host and makes backups at any time.
  /^\/(run|var\/log)\/wherry\/|^\/var\/lib\/wherry\/backups$|^\/(etc|var)\/.*\.tmp$/,
];
/** Controllers create these objects in each namespace. */
const createdByCluster = ['default', 'kube-root-ca.crt'];

export async function readTraces(kubeconfig: string | undefined): Promise<Traces> {
  const [files, objects] = await Promise.all([readFiles(), readObjects(kubeconfig)]);
  return { files, objects, processes: readOrphans() };
}

/** Returns the names of all that is new or changed. */
export function addedTraces(before: Traces, after: Traces): string[] {
  return (['files', 'processes', 'objects'] as const).flatMap((part) => {
    const old = before[part];
    if (old === undefined) return [];
    return [...(after[part] ?? [])].filter(([name, version]) => old.get(name) !== version).map(([name]) => name);
  });
}

/** The daemons write below /var and /run all the time, so only the names on the first level count there. */
async function readFiles(): Promise<Map<string, string>> {
  const withTimes = ['-name', 'compile', '-prune', '-o', '-type', 'f', '-printf', '%p\t%T@\n', '-o', '-print'];
  const state = globSync('/{var/lib,var/log,run}/wherry*');
  const results = await Promise.all([
    run('find', [homesFolder, ...globSync('/etc/wherry*'), ...withTimes]),
    state.length === 0 ? { stdout: '' } : run('find', [...state, '-maxdepth', '1']),
  ]);
  const rows = results.flatMap(({ stdout }) => stdout.split('\n')).map((line) => line.split('\t'));
  const counts = (path: string): boolean => path !== '' && !ignoredFiles.some((pattern) => pattern.test(path));
  return new Map(rows.map(([path = '', time = '']) => [path, time] as const).filter(([path]) => counts(path)));
}

/** A process that outlives its command becomes a child of process 1. So do the shims of containers. */
function readOrphans(): Map<string, string> {
  const orphans = new Map<string, string>();
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    const [, name = '', state, parent] = /\((.*)\) (\S) (\d+)/.exec(readProcessFile(pid, 'stat')) ?? [];
    if (parent !== '1' || state === 'Z' || /^(containerd-shim|runc)/.test(name)) continue;
    orphans.set(`process ${pid} (${readProcessFile(pid, 'cmdline').split('\0', 3).join(' ')})`, '');
  }
  return orphans;
}

function readProcessFile(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    // The process has ended.
    return '';
  }
}

/** Objects with an owner come from controllers. */
async function readObjects(kubeconfig: string | undefined): Promise<Map<string, string> | undefined> {
  if (kubeconfig === undefined || !existsSync(kubeconfig)) return undefined;
  // A command may have replaced the certificates since the last call.
  const client = new RestClient(loadKubeconfig({ path: kubeconfig }).config);
  const objects = new Map<string, string>();
  try {
    for (const resource of resources) {
      const { items } = await client.resource<api.Namespace>(resource as never).list({});
      for (const { metadata } of items)
        if (!metadata.ownerReferences && !createdByCluster.includes(metadata.name!))
          objects.set(`${resource.kind} ${[metadata.namespace, metadata.name].filter(Boolean).join('/')}`, '');
    }
    return objects;
  } catch {
    // A destructive command has stopped the apiserver.
    return undefined;
  } finally {
    client.close();
  }
}
