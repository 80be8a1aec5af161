import type { Secret } from '@wherry/api';
import { examine } from './diagnose.ts';
import { type AffectedObject, keyOf, type Finding, type ObjectRef } from './finding.ts';
import { groupByCause, mergeFindings } from './merge-findings.ts';
import { hiderOf } from './messages/read-entries.ts';
import { type ReadOptions, readSnapshot } from './read-snapshot.ts';
import { type Get, Lister } from './reading/lister.ts';

/** One cause, in a form that may leave the cluster: it quotes no output of a program and no value of a Secret. */
export interface Summary {
  /** The workloads, nodes or other objects that have the problem. They stay the same when pods are replaced. */
  readonly subjects: readonly ObjectRef[];
  readonly affected: readonly AffectedObject[];
  readonly cause: string;
  /** Missing if it would contain the value of a Secret. */
  readonly repair: string | undefined;
}

interface SummaryOptions extends Pick<ReadOptions, 'nowMs' | 'parseCertificate'> {
  readonly excludedNamespaces: readonly string[];
}

/** The records of Helm are large and compressed. */
const otherSecrets = `&fieldSelector=${encodeURIComponent('type!=helm.sh/release.v1')}`;

/** Returns the findings of the whole cluster, and its notes about volumes that are almost full. Needs an administrator. */
export async function summarizeCluster(get: Get, options: SummaryOptions): Promise<Summary[]> {
  const { findings, notes } = examine(await readSnapshot(get, { ...options, withoutOutput: true }));
  const wanted = [...findings, ...notes.filter(({ reason }) => reason === 'VolumeAlmostFull')].filter((finding) => {
    const { kind, name, namespace = '' } = subjectOf(finding);
    return !options.excludedNamespaces.includes(kind === 'Namespace' ? name : namespace);
  });
  if (wanted.length === 0) return [];
  const hide = await readHiders(get, wanted, options);
  return groupByCause(wanted).map((group) => {
    const { cause, repair, affected } = mergeFindings(group)[0]!;
    const subjects = [...new Map(group.map(subjectOf).map((ref) => [keyOf(ref), ref])).values()];
    const isRepairSafe = hide(repair, affected) === repair;
    return { subjects, affected, cause: hide(cause, affected), repair: isRepairSafe ? repair : undefined };
  });
}

/** A chain leads from a workload to the object at fault, which may be a node or belong to another namespace. */
function subjectOf({ chain }: Finding): ObjectRef {
  const [top, root] = [chain[0]!, chain.at(-1)!];
  const { kind, name, namespace } = top.namespace === root.namespace ? top : root;
  return { kind, name, namespace };
}

/** Controllers and the container runtime may quote a Secret in their messages, which causes repeat. */
async function readHiders(
  get: Get,
  findings: readonly Finding[],
  { nowMs }: SummaryOptions,
): Promise<(text: string, affected: readonly ObjectRef[]) => string> {
  const secrets = await new Lister(get, { nowMs }).listAll('/api/v1/secrets', otherSecrets, undefined, () => false);
  const byNamespace = Map.groupBy(secrets as Secret[], ({ metadata }) => metadata.namespace);
  const names = new Set(findings.flatMap(({ chain }) => chain.flatMap(({ name, namespace }) => [name, namespace])));
  const hiders = new Map<string | undefined, (text: string) => string>();
  return (text, affected) => {
    let rest = text;
    for (const namespace of new Set(affected.map((ref) => ref.namespace))) {
      const hide = hiders.get(namespace) ?? hiderOf(byNamespace.get(namespace) ?? [], names);
      hiders.set(namespace, hide);
      rest = hide(rest);
    }
    return rest;
  };
}
