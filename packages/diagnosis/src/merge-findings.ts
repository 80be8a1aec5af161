import { keyOf, type Finding } from './finding.ts';
import { note } from './repairs/commands.ts';
import { countOf, listNames, sentence } from './wording.ts';

const maxRepairs = 20;

/**
 * Joins the findings that differ only in the object that has the problem, such as those of several pods with the same
 * wrong image. The result is for people to read. Programs get one finding for each workload.
 */
export function mergeFindings(findings: readonly Finding[]): Finding[] {
  return groupByCause(findings).map((group) => {
    const [first, ...others] = group as [Finding, ...Finding[]];
    const subjects = [...new Set(group.map(subjectOf))].slice(1);
    if (others.length === 0) return first;
    const repairs = [...new Set(group.map(({ repair }) => repair))];
    const rest = repairs.splice(maxRepairs);
    if (rest.length > 0) repairs.push(note(`Then run wherry why again, for ${countOf(rest.length, 'more repair')}.`));
    return {
      ...first,
      cause:
        subjects.length === 0 ? first.cause : `${sentence(first.cause)} The same applies to ${listNames(subjects)}.`,
      affected: [...new Map(group.flatMap(({ affected }) => affected).map((ref) => [keyOf(ref), ref])).values()],
      repair: repairs.join('\n'),
    };
  });
}

export function groupByCause(findings: readonly Finding[]): Finding[][] {
  return [...Map.groupBy(findings, causeKey).values()];
}

/** Returns the title of the first affected object that the cause names. */
function subjectOf({ cause, affected }: Finding): string {
  const titles = new Set(affected.map(({ kind, name }) => `${kind} ${name}`));
  return cause.match(/\b[A-Z]\w+ [a-z0-9]([\w.-]*\w)?/g)?.find((title) => titles.has(title)) ?? '';
}

function causeKey(finding: Finding): string {
  const { reason, cause, affected } = finding;
  const general = cause
    .replace(subjectOf(finding), '')
    .replace(/(Init c|C)ontainer \S+ of/, '')
    .replace(/ready for \w+/, '');
  // Nodes and images are the same for all namespaces. The message of a probe has the address of its pod.
  const namespace = /^No node can|: the image /.test(cause) ? '' : affected[0]?.namespace;
  return `${reason} ${namespace} ${reason === 'ProbeFails' ? general.replaceAll(/\b\d+(\.\d+){3}/g, '') : general}`;
}
