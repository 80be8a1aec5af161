// Links of Wherry 0.3 and 0.4 carry exercises in YAML. This file turns one into a lesson with one step.
import { parse } from 'yaml';
import type { KubeObject } from '../../client/resource.ts';
import type { App } from '../../picture/source/sandbox.ts';
import { compileCheck } from './expression.ts';
import { element, foreignId, type Condition, type Content, type Lesson, type Need } from './lesson.ts';

interface Exercise {
  readonly title: string;
  readonly task: string;
  /** A command that shows the fault. */
  readonly look: string;
  readonly hints: readonly string[];
  readonly solution: string;
  readonly explanation: string;
  readonly goal: Goal;
  readonly needsStorage?: boolean;
  readonly objects?: readonly KubeObject[];
  /** The goal is about the first. */
  readonly apps: readonly App[];
  // Wherry 0.3 ignored the other fields, so its links may have any value in them.
  readonly topic?: unknown;
  readonly level?: unknown;
  readonly keywords?: unknown;
  readonly cause?: unknown;
}

type Goal =
  | { readonly type: 'ready' | 'endpoints' }
  | { readonly type: 'quota'; readonly pods: number }
  | { readonly type: 'connection'; readonly from: string; readonly port: number }
  | { readonly type: 'access'; readonly verb: string; readonly resource: string };

const goalTypes = ['ready', 'endpoints', 'quota', 'connection', 'access'];

export const isYamlExercise = (text: string): boolean => /^task:/m.test(text) && !/^kind:/m.test(text);

/** @throws {Error} with the first invalid field */
export function parseYamlExercise(text: string): Lesson {
  const exercise = checkExercise(parse(text, { logLevel: 'error', uniqueKeys: false }) ?? {});
  const { title, task, look, hints, cause, explanation, keywords, objects = [], apps } = exercise;
  const paragraph = (words: string): Content => element('p', words);
  const command = (code: string): Content => ({ type: 'code', language: 'sh', text: code.trim(), line: 1 });
  const solution = isText(cause)
    ? [paragraph(cause), command(exercise.solution), paragraph(explanation)]
    : [paragraph(explanation), command(exercise.solution)];
  const needs: Need[] = exercise.needsStorage ? ['storage'] : [];
  const step = {
    line: 1,
    title,
    text: [paragraph(task), command(look)],
    hints: hints.map((hint) => [paragraph(hint)]),
    solution,
    check: [conditionOf(exercise)],
  };
  return {
    id: foreignId,
    title,
    topic: isText(exercise.topic) ? exercise.topic : undefined,
    level: isText(exercise.level) ? exercise.level : undefined,
    keywords: Array.isArray(keywords) && keywords.every(isText) ? keywords : [],
    needs,
    picture: 'cluster',
    introduction: [],
    setUp: [...objects.map((object) => ({ line: 1, object })), ...apps.map((app) => ({ line: 1, app }))],
    steps: [step],
  };
}

function conditionOf({ goal, apps }: Exercise): Condition {
  const { name } = apps[0]!;
  const quote = (value: string | number): string => JSON.stringify(String(value));
  const condition = (label: string, text: string): Condition => ({
    line: 1,
    label: [element('p', label)],
    expression: compileCheck(text),
  });
  const slices = `list('endpointslices', ${quote(`kubernetes.io/service-name=${name}`)})`;
  switch (goal.type) {
    case 'endpoints':
      return condition(
        'The Service leads to a ready pod.',
        `${slices}.exists(s, s.endpoints.exists(e, e.conditions.ready))`,
      );
    case 'quota':
      return condition(
        `There is room for ${goal.pods} pods.`,
        `list('quota').all(q, !q.spec.?hard.pods.hasValue() || !quantity(q.spec.hard.pods).isLessThan(quantity(${quote(goal.pods)})))`,
      );
    case 'connection':
      return condition(
        `${goal.from} reaches ${name}.`,
        `reaches(${quote(`app=${goal.from}`)}, ${quote(`${name}:${goal.port}`)})`,
      );
    case 'access':
      return condition(
        `${name} may ${goal.verb} ${goal.resource}.`,
        `can(${quote(name)}, ${quote(goal.verb)}, ${quote(goal.resource)})`,
      );
    default:
      return condition(`The pods of ${name} are ready.`, `isRolledOut(get(${quote(`deployment/${name}`)}))`);
  }
}

function checkExercise(given: Partial<Exercise>): Exercise {
  const { hints, goal, objects = [], apps } = given;
  const texts = ['title', 'task', 'look', 'solution', 'explanation'] as const;
  const needs = {
    ...Object.fromEntries(texts.map((name) => [`a text in "${name}"`, isText(given[name])])),
    'a list of texts in "hints"': isListOf(hints, isText),
    [`a "goal" with one of the types ${goalTypes.join(', ')}`]: goalTypes.some((type) => type === goal?.type),
    'apiVersion, kind and metadata.name in each of its "objects"': isListOf(objects, (one) =>
      [one?.apiVersion, one?.kind, one?.metadata?.name].every(isText),
    ),
    'a list of "apps", each with a name': isListOf(apps, (app) => isText(app?.name)) && apps?.length !== 0,
  };
  for (const [need, isMet] of Object.entries(needs)) if (!isMet) throw new Error(`The exercise needs ${need}.`);
  return given as Exercise;
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function isListOf<T>(list: readonly T[] | undefined, isValid: (item: T | undefined) => boolean): boolean {
  return Array.isArray(list) && list.every(isValid);
}
