import type { Container, Pod } from '@wherry/api';
import type { ClusterView } from '../../cluster-view.ts';
import { noteOn, type Fault } from '../../finding.ts';
import { note, onlyIf } from '../../repairs/commands.ts';
import { patchPodsCommands } from '../../repairs/pod-templates.ts';

const linkFolders = new Set(['/var/log', '/var/log/pods', '/var/log/containers']);
const dockerLogs = '/var/lib/docker/containers';

/** Notes a pod that mounts the links to the logs of Docker's containers, but not the files that they point to. */
export function* checkLogCollector(view: ClusterView, pod: Pod): Iterable<Fault> {
  const runtime = view.get('Node', pod.spec.nodeName ?? '')?.status?.nodeInfo?.containerRuntimeVersion;
  if (!runtime?.startsWith('docker://') || pod.metadata.deletionTimestamp !== undefined) return;
  const readers = pod.spec.containers.filter((one) =>
    hostMountsOf(pod, one).some(({ source }) => linkFolders.has(source)),
  );
  const [reader] = readers;
  if (reader === undefined || readers.some((one) => hostMountsOf(pod, one).some(mayHaveDockerLogs))) return;
  const top = view.topOf(pod);
  const name = 'docker-container-logs';
  const mount = patchPodsCommands(top, `mount the host's ${dockerLogs} at the same path`, (spec) => {
    const container = spec.containers.find((one) => one.name === reader.name);
    if (container === undefined) return;
    spec.volumes = [...(spec.volumes ?? []), { name, hostPath: { path: dockerLogs } }];
    container.volumeMounts = [...(container.volumeMounts ?? []), { name, mountPath: dockerLogs, readOnly: true }];
  });
  const text = `cannot read the logs of pods: with Docker, /var/log/pods has only links into Docker's folder, which the container ${reader.name} does not mount`;
  const repair = [
    note("The logs have Docker's JSON format, not that of CRI. Change the path if Docker has another data-root."),
    onlyIf('If it collects these logs, and may also read the variables of all containers', mount),
  ];
  yield noteOn(top, 'DockerLogsNotMounted', text, repair.join('\n'));
}

interface HostMount {
  readonly source: string;
  readonly target: string;
}

function hostMountsOf({ spec }: Pod, { volumeMounts = [] }: Container): HostMount[] {
  const clean = (path: string): string => path.replaceAll(/\/+/g, '/').replace(/\/$/, '');
  return volumeMounts.flatMap(({ name, mountPath, subPath = '' }) => {
    const path = spec.volumes?.find((volume) => volume.name === name)?.hostPath?.path;
    return path === undefined ? [] : { source: clean(`${path}/${subPath}`), target: clean(mountPath) };
  });
}

/** The links are absolute. The API does not show Docker's data-root, so any folder with a likely name counts. */
function mayHaveDockerLogs({ source, target }: HostMount): boolean {
  if (target === dockerLogs) return true;
  if (source !== target || linkFolders.has(source)) return false;
  return dockerLogs.startsWith(`${source}/`) || /\/(docker|containers)$/.test(source);
}
