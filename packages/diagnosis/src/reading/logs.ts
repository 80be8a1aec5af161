import type { Event, Pod } from '@wherry/api';
import { getCondition, isPodActive, isPodReady } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import { crashedContainers } from '../checks/pods/crashes.ts';
import { containersOf } from '../checks/pod-state.ts';
import { ClusterView } from '../cluster-view.ts';
import { pathOf } from '../kinds.ts';
import { failuresIn, logOf, maxLineLength, withoutPastErrors } from '../logs.ts';
import { refusedRequest } from '../messages/privileges.ts';
import { readEntries } from '../messages/read-entries.ts';
import { silentControllers } from './dependencies.ts';
import { type Lister, maxDetails } from './lister.ts';
import { allContainers } from '../repairs/pod-templates.ts';
import { logKey } from '../snapshot.ts';
import { countOf } from '../wording.ts';

interface LogOptions {
  readonly namespace?: string | undefined;
  readonly otherNamespaces?: readonly string[] | undefined;
  readonly isThorough?: boolean | undefined;
}

const logLines = 30;
/** A stack trace often follows the error that ends a program. */
const crashLogLines = 100;
const knownProbeResult =
  /HTTP probe failed with statuscode: \d{3}|connection refused|deadline exceeded|timed out|OCI runtime exec failed/;

/** Reads the end of the log of each container, in one pod of each workload. Containers with problems come first. */
export async function readLogs(
  lister: Lister,
  view: ClusterView,
  { namespace, otherNamespaces = [], isThorough }: LogOptions,
): Promise<void> {
  const controllers = silentControllers(view);
  const isWanted = (pod: Pod): boolean =>
    namespace === undefined ||
    [namespace, ...otherNamespaces].includes(pod.metadata.namespace ?? '') ||
    controllers.has(view.groupOf(pod));
  const pods = view.list('Pod').filter((pod) => isWanted(pod) || !isPodReady(pod));
  const crashed = pods.flatMap((pod) =>
    crashedContainers(view, pod).map(({ status }) => ({
      pod,
      status,
      previous: !status.state?.terminated,
      lines: crashLogLines,
    })),
  );
  const running = pods
    .filter(
      (pod) =>
        isPodActive(pod) &&
        getCondition(view.get('Node', pod.spec.nodeName ?? '')?.status?.conditions, 'Ready')?.status !== 'Unknown',
    )
    .flatMap((pod) => containersOf(pod).map(({ status }) => ({ pod, status, previous: false, lines: logLines })))
    .filter(({ status }) => status.state?.running && (isThorough || !status.ready))
    .toSorted((a, b) => Number(a.status.ready) - Number(b.status.ready));
  const groups = Map.groupBy([...crashed, ...running], ({ pod, status }) => `${view.groupOf(pod)} ${status.name}`);
  const readLog = async ({ pod, status, previous, lines }: (typeof crashed)[number]): Promise<void> => {
    const isReady = status.ready === true && lines === logLines;
    const query = `container=${status.name}&tailLines=${lines}&limitBytes=65536&previous=${previous}&timestamps=${isReady}`;
    const path = `${pathOf('api/v1', pod.metadata.namespace, 'pods')}/${pod.metadata.name}/log?${query}`;
    // The node may be lost, or the container removed. Such a log is counted as skipped.
    const text = await lister.get(path).catch(() => undefined);
    if (typeof text !== 'string') return;
    const log = isReady ? withoutPastErrors(view, pod, status, text) : text.split('\n');
    lister.snapshot.logs[logKey(pod, status.name)] = log.filter(Boolean);
  };
  await Promise.all([...groups.values()].slice(0, maxDetails).flatMap((group) => group.slice(0, 1).map(readLog)));
  const unread = groups.size - Object.keys(lister.snapshot.logs).length;
  if (unread > 0) lister.snapshot.skipped.push(`the logs of ${countOf(unread, 'container')}`);
}

/** Reads the configuration and the permissions of failing pods, and removes secret values from their messages. */
export async function readSettings(lister: Lister, view: ClusterView): Promise<void> {
  const linesOf = (pod: Pod): string[] =>
    allContainers(pod.spec)
      .flatMap(({ name }) => logOf(view, pod, name))
      .map(shorten);
  const failing = view.list('Pod').filter((pod) => {
    if (crashedContainers(view, pod).length > 0) return true;
    if (isPodReady(pod)) return failuresIn(linesOf(pod)).length > 0;
    return linesOf(pod).length > 0 || view.lastEvent(pod, 'Unhealthy') !== undefined;
  });
  const refused = failing.filter((pod) => linesOf(pod).some((line) => refusedRequest(pod, line)));
  for (const { metadata } of refused) await lister.listIfAllowed(['Role', 'RoleBinding'], metadata.namespace);
  if (refused.length > 0) await lister.listIfAllowed(['ClusterRole', 'ClusterRoleBinding'], undefined);
  const { entries, unreadSecrets, hide } = await readEntries(view, failing, ({ kind, name, namespace }) =>
    lister.listNamed(kind, name, namespace),
  );
  lister.snapshot.entries = entries;
  if (unreadSecrets > 0)
    lister.snapshot.skipped.push(`${countOf(unreadSecrets, 'Secret')}, whose values are not hidden in logs`);
  const { logs } = lister.snapshot;
  for (const [key, lines] of Object.entries(logs)) {
    const [namespace] = key.split('/');
    // A line is shortened last, because a part of a value would not be recognized.
    logs[key] = lines.map((line) => shorten(hide(line, namespace)));
  }
  for (const pod of failing)
    for (const { ended } of crashedContainers(view, pod)) ended.message &&= hide(ended.message, pod.metadata.namespace);
  for (const event of lister.snapshot.objects.filter(hasOutput))
    event.message &&= hide(event.message, event.involvedObject.namespace);
}

/** Removes the termination messages of containers, and the output of probes and hooks. */
export function removeOutput(objects: readonly KubeObject[]): void {
  const pods = objects.filter(({ kind }) => kind === 'Pod') as Pod[];
  for (const { status } of pods.flatMap(containersOf))
    for (const ended of [status.state?.terminated, status.lastState?.terminated]) delete ended?.message;
  for (const event of objects.filter(hasOutput)) {
    const { message = '' } = event;
    const start = /^\w+ (probe|hook) (failed|errored)/.exec(message)?.[0] ?? '';
    const result = knownProbeResult.exec(message)?.[0];
    event.message = result === undefined ? `${start}:` : `${start}: ${result}`;
  }
}

function hasOutput(object: KubeObject): object is Event {
  return object.kind === 'Event' && /^Unhealthy$|Hook$/.test((object as Event).reason ?? '');
}

function shorten(line: string): string {
  return line.slice(0, maxLineLength);
}
