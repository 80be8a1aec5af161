// Finds the files and container runtimes that workloads expect on their hosts.
import { posix } from 'node:path';
import { runtimeClasses } from '@wherry/api';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { isStaticPod } from './components.ts';
import { commandLine } from './new-nodes.ts';
import { findingAbout, type OldCluster, type Workload } from './old-cluster.ts';

interface HostPathRule {
  readonly pattern: RegExp;
  readonly owner: string;
  readonly change: string;
  readonly level?: 'note';
  readonly hasData?: true;
}

const withContainerd = 'Give "wherry init" and "wherry join" --container-runtime=containerd';

/** The first matching rule counts. Each path ends with a slash. */
const hostPathRules: readonly HostPathRule[] = [
  {
    pattern: /^(\/var)?\/run\/k3s\//,
    owner: "k3s's containerd",
    change: `${withContainerd}, and mount /run/containerd or its containerd.sock.`,
  },
  {
    pattern: /^\/var\/lib\/rancher\/k3s\/agent\/containerd\//,
    owner: "k3s's containerd",
    change: `${withContainerd}, and mount /var/lib/containerd.`,
  },
  {
    pattern: /^\/var\/lib\/rancher\/k3s\/(agent\/etc\/cni|data)\//,
    owner: 'k3s',
    change:
      'Use /etc/cni/net.d for the configuration of CNI, and /opt/cni/bin for its plugins. See docs/networking.md.',
  },
  { pattern: /^\/var\/lib\/rancher\/k3s\/agent\/kubelet\//, owner: 'k3s', change: 'Use /var/lib/kubelet.' },
  {
    pattern: /^\/var\/lib\/rancher\/k3s\/storage\/$/,
    owner: 'k3s',
    change: "Mount /var/lib/wherry/local-path, which has Wherry's volumes.",
  },
  {
    pattern: /^\/var\/lib\/rancher\/k3s\/storage\//,
    owner: 'k3s',
    change: 'Import the data, and mount the claim instead. Uninstalling k3s deletes this folder.',
    hasData: true,
  },
  {
    pattern: /^\/var\/lib\/(etcd|rancher\/k3s\/server\/db)\//,
    owner: 'the old store',
    change: 'Remove the volume. "wherry backup" saves the new store.',
  },
  {
    pattern: /^\/((etc|var\/lib)\/rancher|etc\/kubernetes|usr\/local\/bin\/k3s)\//,
    owner: 'the old distribution',
    change: "Remove the volume, or use one of Wherry's files. See docs/host-files.md.",
  },
  {
    pattern: /^((\/var)?\/run|\/var\/lib)\/(containerd|crio|docker(\.sock)?)\/(?!volumes\/.)/,
    owner: 'one container runtime',
    change: 'Choose the same runtime with --container-runtime of "wherry init" and "wherry join".',
    level: 'note',
  },
];

export function findHostNeeds(old: OldCluster): MigrationFinding[] {
  return old.workloads.flatMap((workload) => [...findHostFiles(old, workload), ...findRuntimeClasses(old, workload)]);
}

/** Whether a path has only files of the old distribution or its runtime. */
export function isDistributionPath(path: string): boolean {
  const rule = ruleFor(path);
  return rule !== undefined && !rule.hasData;
}

function ruleFor(path: string): HostPathRule | undefined {
  return hostPathRules.find(({ pattern }) => pattern.test(posix.normalize(`${path}/`)));
}

function* findHostFiles(old: OldCluster, { object, spec }: Workload): Iterable<MigrationFinding> {
  if (isStaticPod(object))
    yield findingAbout(object, {
      level: 'problem',
      reason: 'StaticPod',
      cause: 'It is a static pod, and Wherry reads those from another folder.',
      change: 'Copy its file to /etc/wherry/manifests on the new node.',
    });
  for (const path of new Set(spec.volumes?.flatMap(({ hostPath }) => hostPath?.path ?? []))) {
    const rule = ruleFor(path);
    if (rule === undefined) continue;
    const { level = 'problem', owner, change } = rule;
    const advice = {
      level,
      reason: 'HostPath',
      cause: `It mounts ${path}, which belongs to ${owner}.`,
      change,
    } as const;
    yield level === 'note' ? findingAbout(object, advice) : old.changeOf(object, advice);
  }
}

function* findRuntimeClasses(old: OldCluster, { object, spec, pods }: Workload): Iterable<MigrationFinding> {
  // A webhook may add the class to the pods.
  const name = spec.runtimeClassName || pods.find((pod) => pod.spec.runtimeClassName)?.spec.runtimeClassName;
  if (!name) return;
  const { handler = name, overhead, scheduling } = old.objects.get(runtimeClasses, name) ?? {};
  if (handler === 'runc') return;
  const manifest = {
    apiVersion: 'node.k8s.io/v1',
    kind: 'RuntimeClass',
    metadata: { name },
    handler,
    overhead,
    scheduling,
  };
  yield findingAbout(object, {
    level: 'problem',
    reason: 'RuntimeClass',
    cause: `It uses the RuntimeClass ${name}. Wherry creates no such class, and configures no runtime for it.`,
    change: `On its nodes, add the runtime ${handler} to Docker's daemon.json or containerd's config.toml. Create the class, unless your manifests have it:`,
    commands: [`${commandLine('printf', '%s', JSON.stringify(manifest))} | wherry apply -f -`],
  });
}
