import {
  confidenceMeanings,
  formatRef,
  type Answer,
  type Finding,
  mergeFindings,
  type Report,
} from '@wherry/diagnosis';
import { plainText, wrapText } from './format-step.ts';

const indent = ' '.repeat(12);
const maxOthers = 4;
const maxEntries = 50;

/** Formats root causes for a terminal. Namespaces are named only if they differ from `namespace`. */
export function formatFindings(findings: readonly Finding[], namespace: string | undefined, width: number): string {
  const merged = mergeFindings(findings);
  const entries = merged
    .slice(0, maxEntries)
    .map((finding) => `${wrap(finding.cause, 0, width)}\n${formatDetails(finding, namespace, width)}`);
  if (merged.length > maxEntries) entries.push(`And ${merged.length - maxEntries} more. To see all, use -o json.\n`);
  return entries.join('\n');
}

/** @param place the examined part of the cluster, such as `in the namespace shop` or `with pod/web` */
export function formatReport(
  { findings, notReady, notes }: Report,
  place: string,
  namespace: string | undefined,
  width: number,
): string {
  const marked = notes.map((one) => ({ ...one, cause: `Note: ${one.cause}` }));
  const parts = [findings, notReady, marked].map((list) => formatFindings(list, namespace, width)).filter(Boolean);
  return parts.join('\n') || `No problem found ${place}.\n`;
}

export function formatNotExamined(parts: readonly string[], width: number): string {
  return `\nNot examined:\n${parts.map((part) => `  - ${wrap(part, 4, width)}\n`).join('')}`;
}

export function formatAnswer(
  { steps, findings }: Pick<Answer, 'steps' | 'findings'>,
  namespace: string | undefined,
  width: number,
): string {
  const lines = steps.map(({ ok, text }) => `${ok ? 'ok    ' : 'FAILS '}${wrap(text, 6, width)}\n`).join('');
  const [first] = findings;
  if (first === undefined) return lines;
  const isSaid = findings.length === 1 && first.cause === steps.at(-1)?.text;
  return isSaid
    ? `${lines}${formatDetails(first, namespace, width)}`
    : `${lines}\n${formatFindings(findings, namespace, width)}`;
}

function formatDetails(
  { chain, affected, evidence, confidence, repair }: Finding,
  namespace: string | undefined,
  width: number,
): string {
  const names = (refs: Finding['chain']): string[] =>
    refs.map((ref, index) => {
      const isKnown = ref.namespace === undefined || ref.namespace === (refs[index - 1]?.namespace ?? namespace);
      return isKnown ? formatRef(ref) : `${formatRef(ref)} (in ${ref.namespace})`;
    });
  const inChain = new Set(chain.map(formatRef));
  const others = names(affected.filter((ref) => !inChain.has(formatRef(ref))));
  const more = others.length > maxOthers ? `, and ${others.length - maxOthers} more` : '';
  const wrapDetail = (text: string): string => wrap(text, indent.length, width);
  const rows: (readonly [label: string, lines: readonly string[]])[] = [
    ['Chain', chain.length === 0 ? [] : [wrapDetail(names(chain).join(' -> '))]],
    ['Affects', others.length === 0 ? [] : [wrapDetail(`${others.slice(0, maxOthers).join(', ')}${more}`)]],
    ['Evidence', evidence.map(wrapDetail)],
    ['How sure', confidence ? [wrapDetail(confidenceMeanings[confidence])] : []],
    // Commands are not wrapped, so that they can be copied. They contain no control characters.
    ['Repair', repair === '' ? [] : repair.split('\n')],
  ];
  const details = rows.flatMap(([label, lines]) => {
    return lines.map((line, index) => `${index === 0 ? `  ${label}:`.padEnd(indent.length) : indent}${line}\n`);
  });
  return details.join('');
}

function wrap(text: string, margin: number, width: number): string {
  return wrapText(plainText(text), width - margin).join(`\n${' '.repeat(margin)}`);
}
