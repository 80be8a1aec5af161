import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hideAges } from '../../harness/ages.ts';
import { wherry } from '../../harness/programs.ts';
import { run, type Result } from '../../harness/run.ts';
import type { ControlPlane } from './control-plane.ts';

/**
 * Commands that kubectl and `wherry` both run, one after another and each in its own namespace. `~` is replaced by the
 * name of the side, for objects without a namespace. A command may have text on standard input.
 */
export interface Scenario {
  readonly name: string;
  /** Files in the working directory of both sides. */
  readonly files?: Readonly<Record<string, string>>;
  readonly lines: readonly (string | readonly [line: string, input: string])[];
}

export interface Answer {
  readonly line: string;
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Returns the output of both sides. Everything that always differs is replaced. */
export async function runBothSides(
  plane: Pick<ControlPlane, 'kubeconfig' | 'dir'>,
  kubectl: string,
  scenario: Scenario,
): Promise<{ theirs: Answer[]; ours: Answer[] }> {
  const [theirs, ours] = await Promise.all([
    runSide(plane, { program: kubectl, letter: 'k' }, scenario),
    runSide(plane, { program: wherry, letter: 'w' }, scenario),
  ]);
  return { theirs, ours };
}

interface Side {
  readonly program: string;
  readonly letter: 'k' | 'w';
}

async function runSide(plane: Pick<ControlPlane, 'kubeconfig' | 'dir'>, side: Side, scenario: Scenario) {
  const { letter, program } = side;
  const namespace = `${letter}-${scenario.name}`;
  const cwd = join(plane.dir, namespace);
  mkdirSync(cwd, { recursive: true });
  for (const [name, text] of Object.entries(scenario.files ?? {})) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text.replaceAll('~', letter));
  }
  const env = { KUBECONFIG: plane.kubeconfig, HOME: plane.dir, KUBECACHEDIR: join(plane.dir, 'cache'), PWD: cwd };
  // Each side has its own default namespace, so that the commands need no --namespace.
  const own = async (line: readonly string[], input = ''): Promise<Result> =>
    await run(program, [...line], { env, input, cwd });
  const context = join(cwd, '.kubeconfig');
  await run('cp', [plane.kubeconfig, context]);
  env.KUBECONFIG = context;
  await own(['config', 'set-context', '--current', `--namespace=${namespace}`]);
  await own(['create', 'namespace', namespace]);
  const answers: Answer[] = [];
  for (const entry of scenario.lines) {
    const [line, input] = typeof entry === 'string' ? [entry, ''] : entry;
    const { code, stdout, stderr } = await own(wordsOf(line.replaceAll('~', letter)), input.replaceAll('~', letter));
    answers.push({
      line,
      code,
      out: hideDifferences(stdout, side, namespace),
      err: hideDifferences(stderr, side, namespace),
    });
  }
  return answers;
}

/** Splits a command at spaces outside of single quotes. */
export function wordsOf(line: string): string[] {
  return [...line.matchAll(/(?:[^\s']+|'[^']*')+/gs)].map(([word]) => word.replaceAll("'", ''));
}

function hideDifferences(text: string, { letter }: Side, namespace: string): string {
  return hideAges(
    text
      .replaceAll(namespace, 'NAMESPACE')
      .replaceAll('wherry', 'kubectl')
      .replaceAll(new RegExp(`\\b([a-z0-9]+)-${letter}\\b`, 'g'), '$1-~')
      .replaceAll(new RegExp(`side-${letter}\\b`, 'g'), 'side-~')
      // The format of warnings in the log of kubectl.
      .replaceAll(/^W\d{4} .*?\] /gm, 'Warning: ')
      // Names and times of the files that diff has compared.
      .replaceAll(/(?<=\/(?:LIVE|MERGED)-)\w+/g, 'RANDOM')
      .replaceAll(/^([-+]{3} \S+)\t.*$/gm, '$1')
      .replaceAll(/\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'UID')
      .replaceAll(/((?:resourceVersion|Resource Version)"?: *"?)\d+/g, '$1VERSION')
      .replaceAll(/\b\d{4}-\d\d-\d\d \d\d:\d\d:\d\d \+0000 UTC/g, 'TIME')
      .replaceAll(/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[-+]\d\d:\d\d)\b/g, 'TIME')
      .replaceAll(/\b[A-Z][a-z]{2}, \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d [-+]\d{4}\b/g, 'TIME'),
  );
}
