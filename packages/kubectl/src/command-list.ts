import type { CommandEntry, CommandSpec } from '@wherry/command-line';

const beginner = 'Basic Commands (Beginner)';
const intermediate = 'Basic Commands (Intermediate)';
const deploy = 'Deploy Commands';
const cluster = 'Cluster Management Commands';
const troubleshooting = 'Troubleshooting and Debugging Commands';
const advanced = 'Advanced Commands';
const settings = 'Settings Commands';
const other = 'Other Commands';

function entry(group: string, name: string, summary: string, load: () => Promise<CommandSpec>): CommandEntry {
  return {
    name,
    group,
    summary,
    // The command `kuberc` must be able to create and repair the file.
    usesKuberc: name !== 'kuberc',
    async load() {
      const [{ withKustomize }, { withSharedFlagRules }, command] = await Promise.all([
        import('./commands/kustomize.ts'),
        import('./commands/shared-flags.ts'),
        load(),
      ]);
      return withSharedFlagRules(withKustomize(command));
    },
  };
}

/** Commands of kubectl. The module of a command is loaded when the command runs, so that every command starts fast. */
export const kubectlCommands: readonly CommandEntry[] = [
  entry(
    beginner,
    'create',
    'Create a resource from a file or from stdin',
    async () => (await import('./commands/create/create.ts')).create,
  ),
  entry(
    beginner,
    'expose',
    'Take a service, deployment, replica set or pod and expose it as a new Kubernetes service',
    async () => (await import('./commands/create/expose.ts')).expose,
  ),
  entry(
    beginner,
    'run',
    'Run a particular image on the cluster',
    async () => (await import('./commands/containers/run.ts')).run,
  ),
  entry(beginner, 'set', 'Set specific features on objects', async () => (await import('./commands/set/set.ts')).set),
  entry(
    intermediate,
    'explain',
    'Get documentation for a resource',
    async () => (await import('./commands/server-info/explain.ts')).explain,
  ),
  entry(intermediate, 'get', 'Display one or many resources', async () => (await import('./commands/get/get.ts')).get),
  entry(
    intermediate,
    'edit',
    'Edit a resource on the server',
    async () => (await import('./commands/modify/edit.ts')).edit,
  ),
  entry(
    intermediate,
    'delete',
    'Delete resources by file names, stdin, resources and names, or by resources and label selector',
    async () => (await import('./commands/modify/delete.ts')).deleteCommand,
  ),
  entry(
    deploy,
    'rollout',
    'Manage the rollout of a resource',
    async () => (await import('./commands/rollout/rollout.ts')).rollout,
  ),
  entry(
    deploy,
    'scale',
    'Set a new size for a deployment, replica set, or replication controller',
    async () => (await import('./commands/rollout/scale.ts')).scale,
  ),
  entry(
    cluster,
    'certificate',
    'Modify certificate resources',
    async () => (await import('./commands/auth/certificate.ts')).certificate,
  ),
  entry(
    deploy,
    'autoscale',
    'Auto-scale a deployment, replica set, stateful set, or replication controller',
    async () => (await import('./commands/rollout/autoscale.ts')).autoscale,
  ),
  entry(
    cluster,
    'cluster-info',
    'Display cluster information',
    async () => (await import('./commands/server-info/cluster-info.ts')).clusterInfo,
  ),
  entry(cluster, 'top', 'Display resource (CPU/memory) usage', async () => (await import('./commands/get/top.ts')).top),
  entry(
    cluster,
    'cordon',
    'Mark node as unschedulable',
    async () => (await import('./commands/nodes/drain.ts')).cordon,
  ),
  entry(
    cluster,
    'uncordon',
    'Mark node as schedulable',
    async () => (await import('./commands/nodes/drain.ts')).uncordon,
  ),
  entry(
    cluster,
    'drain',
    'Drain node in preparation for maintenance',
    async () => (await import('./commands/nodes/drain.ts')).drain,
  ),
  entry(
    cluster,
    'taint',
    'Update the taints on one or more nodes',
    async () => (await import('./commands/nodes/taint.ts')).taint,
  ),
  entry(
    troubleshooting,
    'describe',
    'Show details of a specific resource or group of resources',
    async () => (await import('./commands/describe/describe.ts')).describe,
  ),
  entry(
    troubleshooting,
    'logs',
    'Print the logs for a container in a pod',
    async () => (await import('./commands/containers/logs.ts')).logs,
  ),
  entry(
    troubleshooting,
    'attach',
    'Attach to a running container',
    async () => (await import('./commands/containers/attach.ts')).attach,
  ),
  entry(
    troubleshooting,
    'exec',
    'Execute a command in a container',
    async () => (await import('./commands/containers/exec.ts')).exec,
  ),
  entry(
    troubleshooting,
    'port-forward',
    'Forward one or more local ports to a pod',
    async () => (await import('./commands/forwarding/port-forward.ts')).portForward,
  ),
  entry(
    troubleshooting,
    'proxy',
    'Run a proxy to the Kubernetes API server',
    async () => (await import('./commands/forwarding/proxy.ts')).proxy,
  ),
  entry(
    troubleshooting,
    'cp',
    'Copy files and directories to and from containers',
    async () => (await import('./commands/cp/cp.ts')).cp,
  ),
  entry(
    troubleshooting,
    'debug',
    'Create debugging sessions for troubleshooting workloads and nodes',
    async () => (await import('./commands/containers/debug.ts')).debug,
  ),
  entry(troubleshooting, 'auth', 'Inspect authorization', async () => (await import('./commands/auth/auth.ts')).auth),
  entry(troubleshooting, 'events', 'List events', async () => (await import('./commands/get/events.ts')).events),
  entry(
    advanced,
    'diff',
    'Diff the live version against a would-be applied version',
    async () => (await import('./commands/apply/diff.ts')).diff,
  ),
  entry(
    advanced,
    'apply',
    'Apply a configuration to a resource by file name or stdin',
    async () => (await import('./commands/apply/apply.ts')).apply,
  ),
  entry(
    advanced,
    'patch',
    'Update fields of a resource',
    async () => (await import('./commands/modify/patch.ts')).patch,
  ),
  entry(
    advanced,
    'replace',
    'Replace a resource by file name or stdin',
    async () => (await import('./commands/modify/replace.ts')).replace,
  ),
  entry(
    advanced,
    'wait',
    'Wait for a specific condition on one or many resources',
    async () => (await import('./commands/get/wait.ts')).wait,
  ),
  entry(
    advanced,
    'kustomize',
    'Build a kustomization target from a directory',
    async () => (await import('./commands/kustomize.ts')).kustomize,
  ),
  entry(
    settings,
    'label',
    'Update the labels on a resource',
    async () => (await import('./commands/modify/label.ts')).label,
  ),
  entry(
    settings,
    'annotate',
    'Update the annotations on a resource',
    async () => (await import('./commands/modify/label.ts')).annotate,
  ),
  entry(
    settings,
    'completion',
    'Output shell completion code for the specified shell (bash or zsh)',
    async () => (await import('./commands/completion.ts')).completion,
  ),
  entry(
    other,
    'api-resources',
    'Print the supported API resources on the server',
    async () => (await import('./commands/server-info/api-resources.ts')).apiResources,
  ),
  entry(
    other,
    'api-versions',
    'Print the supported API versions on the server, in the form of "group/version"',
    async () => (await import('./commands/server-info/api-resources.ts')).apiVersions,
  ),
  entry(other, 'config', 'Modify kubeconfig files', async () => (await import('./commands/config/config.ts')).config),
  entry(
    other,
    'kuberc',
    'Show and change aliases, default flags and the policy for credential plugins',
    async () => (await import('./commands/kuberc/kuberc.ts')).kuberc,
  ),
  entry(
    other,
    'plugin',
    'Provides utilities for interacting with plugins',
    async () => (await import('./commands/plugin.ts')).plugin,
  ),
  entry(
    other,
    'version',
    'Print the client and server version information',
    async () => (await import('./commands/server-info/version.ts')).version,
  ),
];
