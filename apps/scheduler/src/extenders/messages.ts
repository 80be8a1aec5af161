import { isMap, type JsonMap } from '@wherry/apimachinery';
import type { NodeInfo, PodInfo, PodRejection, PreemptionCandidate } from '@wherry/scheduling';

/**
 * The messages of upstream's extender API (k8s.io/kube-scheduler/extender/v1). Their fields have capital letters.
 * Extenders may answer with other letter cases, because upstream ignores them.
 */

/** Creates ExtenderArgs, the request body for the verbs filter and prioritize. */
export function createExtenderArgs({ pod }: PodInfo, nodes: readonly NodeInfo[], nodeCacheCapable: boolean): JsonMap {
  if (nodeCacheCapable) return { Pod: pod, Nodes: null, NodeNames: nodes.map(({ name }) => name) };
  return { Pod: pod, Nodes: { metadata: {}, items: nodes.flatMap(({ node }) => node ?? []) }, NodeNames: null };
}

/**
 * Reads an ExtenderFilterResult. Returns the rejections by node name. @throws {Error} with the error of the extender
 */
export function readFilterResult(
  result: unknown,
  nodes: readonly NodeInfo[],
  extender: string,
): Map<string, PodRejection> {
  const error = fieldOf(result, 'Error');
  if (typeof error === 'string' && error !== '') throw new Error(error);
  const names = acceptedNames(result);
  const known = new Set(nodes.map(({ name }) => name));
  for (const name of names) {
    if (!known.has(name))
      throw new Error(
        `extender "${extender}" claims a filtered node "${name}" which is not found in the input node list`,
      );
  }
  const failed = mapOf(fieldOf(result, 'FailedNodes'));
  const unresolvable = mapOf(fieldOf(result, 'FailedAndUnresolvableNodes'));
  const rejections = new Map<string, PodRejection>();
  for (const { name } of nodes) {
    if (names.has(name)) continue;
    const isUnresolvable = Object.hasOwn(unresolvable, name);
    const reason = isUnresolvable ? unresolvable[name] : failed[name];
    const text = typeof reason === 'string' && reason !== '' ? reason : `node(s) didn't pass the extender ${extender}`;
    rejections.set(name, { unresolvable: isUnresolvable, reasons: [text] });
  }
  return rejections;
}

function acceptedNames(result: unknown): Set<string> {
  const names = fieldOf(result, 'NodeNames');
  if (Array.isArray(names)) return new Set(names.map(String));
  const items = fieldOf(fieldOf(result, 'Nodes'), 'items');
  if (!Array.isArray(items)) return new Set();
  return new Set(items.map((item) => String(fieldOf(fieldOf(item, 'metadata'), 'name'))));
}

/** Reads a HostPriorityList. Returns the scores by node name. @throws {Error} if it is invalid */
export function readPrioritizeResult(result: unknown): Map<string, number> {
  if (!Array.isArray(result)) throw new Error('the response is not a list of priorities');
  return new Map(
    result.map((entry: unknown) => {
      const score = fieldOf(entry, 'Score') ?? 0;
      if (typeof score !== 'number' || !Number.isFinite(score))
        throw new Error(`invalid score ${JSON.stringify(score)}`);
      return [String(fieldOf(entry, 'Host')), score];
    }),
  );
}

/** Creates ExtenderPreemptionArgs, the request body for the verb preempt. */
export function createPreemptionArgs(
  { pod }: PodInfo,
  candidates: readonly PreemptionCandidate[],
  nodeCacheCapable: boolean,
): JsonMap {
  const victims = (describe: (info: PodInfo) => unknown) =>
    Object.fromEntries(
      candidates.map((candidate) => [
        candidate.node,
        { Pods: candidate.victims.map(describe), NumPDBViolations: candidate.violations },
      ]),
    );
  return nodeCacheCapable
    ? { Pod: pod, NodeNameToVictims: null, NodeNameToMetaVictims: victims(({ uid }) => ({ UID: uid })) }
    : { Pod: pod, NodeNameToVictims: victims((info) => info.pod), NodeNameToMetaVictims: null };
}

/** Reads an ExtenderPreemptionResult. @throws {Error} if it names unknown nodes or pods, or a node without victims */
export function readPreemptionResult(
  result: unknown,
  podsOn: (nodeName: string) => Iterable<PodInfo> | undefined,
  extender: string,
): PreemptionCandidate[] {
  return Object.entries(mapOf(fieldOf(result, 'NodeNameToMetaVictims'))).map(([node, victims]) => {
    const pods = podsOn(node);
    if (pods === undefined) throw new Error(`extender ${extender} selected the unknown node "${node}"`);
    const byUid = new Map([...pods].map((info) => [info.uid, info]));
    const listed = fieldOf(victims, 'Pods');
    const chosen = (Array.isArray(listed) ? (listed as unknown[]) : []).map((entry) => {
      const uid = String(fieldOf(entry, 'UID'));
      const info = byUid.get(uid);
      if (info !== undefined) return info;
      throw new Error(
        `extender: ${extender} claims to preempt pod (UID: ${uid}) on node: ${node}, but the pod is not found on that node`,
      );
    });
    if (chosen.length === 0) throw new Error(`expected at least one victim pod on node "${node}"`);
    return { node, victims: chosen, violations: Number(fieldOf(victims, 'NumPDBViolations') ?? 0) };
  });
}

/** Creates ExtenderBindingArgs, the request body for the verb bind. */
export function createBindingArgs({ pod: { metadata }, uid }: PodInfo, nodeName: string): JsonMap {
  return { PodName: metadata.name, PodNamespace: metadata.namespace, PodUID: uid, Node: nodeName };
}

/** Checks an ExtenderBindingResult. @throws {Error} with the error of the extender */
export function readBindingResult(result: unknown): void {
  const error = fieldOf(result, 'Error');
  if (typeof error === 'string' && error !== '') throw new Error(error);
}

/** Returns a field of a response. The letter case of its name does not matter. */
function fieldOf(value: unknown, name: string): unknown {
  if (!isMap(value)) return undefined;
  if (Object.hasOwn(value, name)) return value[name];
  const lowerCase = name.toLowerCase();
  const key = Object.keys(value).find((candidate) => candidate.toLowerCase() === lowerCase);
  return key === undefined ? undefined : value[key];
}

function mapOf(value: unknown): JsonMap {
  return isMap(value) ? value : {};
}
