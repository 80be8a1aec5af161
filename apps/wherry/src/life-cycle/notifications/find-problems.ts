// Turns the results of `wherry status` and `wherry why` into problems. It has no checks of its own.
import { hostOfUrl, shellWord } from '@wherry/basics';
import { formatRef, type ObjectRef, type Summary } from '@wherry/diagnosis';
import { notificationsCheck } from '../../checks/cluster/check-notifications.ts';
import type { ClusterStatus } from '../../checks/cluster/cluster-status.ts';
import type { Finding } from '../../host/finding.ts';
import { maxEntries, maxSubjects, type Observation, type Problem } from './ledger.ts';

export type Sightings = Omit<Observation, 'isPlanned'>;

export const clusterSubject = 'the cluster';
/** A warning of these checks names an end that is near. Other warnings can be the owner's choice. */
const expiryChecks = ['certificates', 'authorities'];
const maxRepairLength = 500;

/**
 * Returns the problems that only this host can see. While the cluster is down, or has a problem with this node, they
 * are taken as its effects.
 */
export function hostProblems(status: ClusterStatus, node: string, hasDiskPressure: boolean): Sightings {
  const { services, backups, checks, nodes } = status;
  const remedy = statusRemedy(node);
  const outage = status.outage ?? (nodes.problem && `the API does not work: ${nodes.problem}`);
  if (outage !== undefined) {
    const [cause = '', ...waysOut] = outage.split('\n');
    const problem = { subjects: [clusterSubject], cause: `Seen from ${node}, ${cause}`, remedy: waysOut.join('\n') };
    return { problems: [{ ...problem, remedy: problem.remedy || remedy }], isHidden: () => true };
  }
  const isLost = nodes.items?.some(({ name, ready }) => name === node && !ready);
  if (isLost || hasDiskPressure || controlPlaneProblems(status).has(node))
    return { problems: [], isHidden: (subject) => subject !== clusterSubject };
  const on = (part: string, text: string, advice = remedy): Problem => ({
    subjects: [`${part} on ${node}`],
    cause: `On ${node}, ${text}`,
    remedy: advice,
  });
  const problems = [
    ...(services.items ?? []).flatMap(({ name, problem }) =>
      problem ? on(name, `${name} has a problem: ${problem}`) : [],
    ),
    ...(backups.items ?? []).flatMap(({ problem, remedy: advice }) =>
      problem ? on('backups', withoutOutput(problem), advice && `${remedy} Then ${advice}`) : [],
    ),
    ...failures(status, false).map(({ check, problem, remedy: advice }) => on(check, `${check}: ${problem}`, advice)),
  ];
  const unread = services.problem ?? backups.problem ?? checks.problem;
  if (unread !== undefined) problems.push(on('the checks', `a check has failed: ${unread}`));
  return {
    problems: joinEqualSubjects(problems),
    isHidden: (subject) => unread !== undefined && subject !== clusterSubject,
  };
}

/** Returns the problems that every control plane would find. `node` is the one that has looked. */
export function clusterProblems(status: ClusterStatus, summaries: readonly Summary[], node: string): Sightings {
  const found = summaries.map(toProblem);
  const ofHosts = [
    ...found.filter(({ isOfWorkload }) => !isOfWorkload),
    ...Array.from(controlPlaneProblems(status), ([name, cause]) => ({
      subjects: [`Node ${name}`],
      cause,
      remedy: statusRemedy(name),
    })),
    ...(status.leaders.items ?? [])
      // This host reports its own daemon, which is then the cause.
      .filter(({ name, expired }) => expired && !status.services.items?.some((one) => one.name === name && one.problem))
      .map(({ name }) => ({
        subjects: [name],
        cause: `No ${name} is the leader.`,
        remedy: statusRemedy('each control plane'),
      })),
    ...failures(status, true).map(({ check, problem, remedy = '' }) => ({
      subjects: [check],
      cause: `Seen from ${node}, ${check}: ${problem}`,
      remedy,
    })),
  ];
  const ofWorkloads = found.filter(({ isOfWorkload }) => isOfWorkload);
  if (ofWorkloads.flatMap(({ subjects }) => subjects.slice(0, maxSubjects)).length > maxEntries) {
    const cause = `The cluster has ${ofWorkloads.length} problems, so further ones get no message.`;
    ofHosts.push({ subjects: ['the number of problems'], cause, remedy: 'wherry why -A' });
  }
  // A crash seems to end when the node of its pod is lost.
  const broken = summaries.flatMap((one) => [...one.subjects, ...one.affected.filter(({ isIndirect }) => !isIndirect)]);
  const affected = new Set(broken.map(titleOf));
  return { problems: [...joinEqualSubjects(ofHosts), ...ofWorkloads], isHidden: (subject) => affected.has(subject) };
}

export function statusRemedy(place: string): string {
  return `For the details, run "wherry status" on ${place}.`;
}

function toProblem({ subjects, cause, repair }: Summary): Problem {
  const first = subjects[0]!;
  const { namespace, kind } = first;
  const scope = namespace === undefined ? '' : ` -n ${shellWord(namespace)}`;
  const details = `For the details: wherry why ${subjects.length > 1 ? '-A' : shellWord(formatRef(first)) + scope}`;
  // A part of a repair could do harm.
  const isShort = repair !== undefined && repair.length <= maxRepairLength;
  const namespaces = new Set(subjects.map((ref) => ref.namespace));
  return {
    subjects: subjects.map(titleOf),
    cause: namespace !== undefined && namespaces.size === 1 ? `Namespace ${namespace}: ${cause}` : cause,
    remedy: isShort ? `${repair}\n${details}` : details,
    isOfWorkload: kind !== 'Node',
  };
}

function titleOf({ kind, name, namespace }: ObjectRef): string {
  return namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;
}

/** Describes the apiservers and members of the store that do not work, by the name of their node. */
function controlPlaneProblems({ apiservers, store, nodes }: ClusterStatus): Map<string, string> {
  const problems = new Map<string, string>();
  for (const { server, problem } of (apiservers.items ?? []).filter(({ ready }) => !ready)) {
    const address = hostOfUrl(new URL(server));
    const name = nodes.items?.find((node) => node.address === address)?.name ?? address;
    problems.set(name, `The apiserver on ${name} is not ready: ${problem}`);
  }
  // A member of the store is a part of its apiserver.
  for (const { name, id, problem } of store.items ?? [])
    if (problem !== undefined && !problems.has(name || id))
      problems.set(name || id, `The member ${name || id} of the store has a problem: ${problem}`);
  return problems;
}

function failures({ checks }: ClusterStatus, ofCluster: boolean): Finding[] {
  return (checks.items ?? []).filter(({ check, ok, fatal, isAboutCluster = false }) => {
    const counts = fatal ? check !== notificationsCheck : expiryChecks.includes(check);
    return !ok && counts && isAboutCluster === ofCluster;
  });
}

/** The error of a backup ends with the output of the owner's command or of a hook, which can contain passwords. */
function withoutOutput(problem: string): string {
  return problem.replace(/(the file is saved, but .+? failed|the command exited with \d+): [^]*/, '$1');
}

/** Returns one problem for each subject, with the remedy of the first cause. */
function joinEqualSubjects(problems: readonly Problem[]): Problem[] {
  const joined: Problem[] = [];
  for (const problem of problems) {
    const index = joined.findIndex(({ subjects }) => problem.subjects.every((one) => subjects.includes(one)));
    const first = joined[index];
    if (first === undefined) joined.push(problem);
    else joined[index] = { ...first, cause: `${first.cause}\n${problem.cause}` };
  }
  return joined;
}
