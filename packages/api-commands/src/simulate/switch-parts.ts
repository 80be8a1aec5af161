import { namespaces, nodes, type Namespace } from '@wherry/api';
import {
  controlPlaneParts,
  readStoppedParts,
  readStoppedStatus,
  stoppedAnnotation,
  stoppedPartsNamespace,
} from '@wherry/api/stopped-parts';
import { isSimulatedNode } from '@wherry/api/volume-usage';
import { isConflict, nameSelector } from '@wherry/apimachinery';
import { deadline, Informer, type RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';

export type Verb = 'stop' | 'start';

const timeoutMs = 30_000;
const maxAttempts = 10;
const maxListedNodes = 5;

/** Stops or starts parts of a simulated cluster, and waits until the cluster confirms this. */
export async function switchParts(
  client: RestClient,
  verb: Verb,
  parts: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await writeAnnotation(client, verb, parts, signal);
      break;
    } catch (error) {
      if (!isConflict(error) || attempt === maxAttempts) throw error;
    }
  }
  await waitForStatus(client, verb, parts, signal);
}

async function writeAnnotation(
  client: RestClient,
  verb: Verb,
  parts: readonly string[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const namespace = await client.resource(namespaces).get(stoppedPartsNamespace, { signal });
  const stopped = readStoppedParts(namespace);
  if (stopped === undefined) {
    throw new CliError(
      `this cluster cannot ${verb} its parts. Only the playground and "wherry play" can, without --json, --no-lifelike and --programs=false`,
    );
  }
  // A stopped node can be started even if its Node object was deleted.
  const others = parts.filter((part) => !stopped.includes(part));
  await checkParts(client, others, signal);
  const next = verb === 'stop' ? [...new Set([...stopped, ...parts])] : stopped.filter((one) => !parts.includes(one));
  const { resourceVersion } = namespace.metadata;
  const patch = { metadata: { resourceVersion, annotations: { [stoppedAnnotation]: next.join() } } };
  await client.resource(namespaces).patch(stoppedPartsNamespace, patch, { type: 'merge', signal });
}

async function checkParts(
  client: RestClient,
  parts: readonly string[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const wantedNodes = parts.filter((part) => !controlPlaneParts.some((one) => one === part));
  if (wantedNodes.length === 0) return;
  const { items } = await client.resource(nodes).list({ signal });
  const names = items.filter(isSimulatedNode).map(({ metadata }) => metadata.name);
  const unknown = wantedNodes.find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const listed = [...controlPlaneParts, ...names.slice(0, maxListedNodes)].join(', ');
  const more = names.length > maxListedNodes ? ` and ${names.length - maxListedNodes} more nodes` : '';
  throw new CliError(`unknown part ${JSON.stringify(unknown)}. The parts are: ${listed}${more}`);
}

async function waitForStatus(
  client: RestClient,
  verb: Verb,
  parts: readonly string[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const late = `the cluster did not ${verb} ${parts.join(', ')} within ${timeoutMs / 1000} seconds`;
  const limit = deadline(signal, timeoutMs, () => new CliError(late));
  const confirmed = new AbortController();
  const check = (namespace: Namespace): void => {
    const stopped = readStoppedStatus(namespace);
    if (parts.every((part) => stopped?.includes(part) === (verb === 'stop'))) confirmed.abort();
  };
  const fieldSelector = nameSelector(stoppedPartsNamespace);
  const informer = new Informer(client, namespaces, { fieldSelector, startsWithNewest: true });
  informer.addHandler({ onAdd: check, onUpdate: (_, namespace) => check(namespace) });
  await informer.run(AbortSignal.any([limit.signal, confirmed.signal])).finally(limit.done);
  if (!confirmed.signal.aborted) limit.signal.throwIfAborted();
}
