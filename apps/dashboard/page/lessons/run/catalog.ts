import { parse } from 'yaml';
import { host } from '../../client/host.ts';
import { send } from '../../client/request.ts';
import { foreignId, type Lesson } from '../format/lesson.ts';
import { parseLesson } from '../format/parse-lesson.ts';
import { parseYamlExercise } from '../format/yaml-exercise.ts';
import { LessonRunner, type Running } from './lesson-runner.ts';

export interface Catalog {
  readonly runner: LessonRunner;
  readonly lessons: readonly Lesson[];
  /** The lesson that was running when the catalog was opened. */
  readonly restored: Running | undefined;
}

/** The text of a lesson from a file or a link. */
export interface ForeignText {
  readonly format: 'markdown' | 'yaml';
  readonly text: string;
}

/** The keys under which the browser keeps the last foreign lesson. At most one of them has a value. */
const foreignKeys = { markdown: 'shared-lesson', yaml: 'shared-exercise' } as const;
const solvedKey = 'solved-exercises';

/** Loads all lessons. @param namespace the place for lessons of a user who may not create namespaces */
export async function openCatalog(namespace: string): Promise<Catalog> {
  const [runner, builtIn] = await Promise.all([LessonRunner.create(namespace), loadLessons()]);
  const foreign = readForeign();
  const lessons = foreign === undefined ? builtIn : [parseForeign(foreign), ...builtIn];
  return { runner, lessons, restored: await runner.restore(lessons) };
}

/** Reads the lessons that content/index.yaml lists. */
export async function loadLessons(): Promise<Lesson[]> {
  const folders = parse(await readContent('index.yaml')) as Record<string, string[]>;
  const loading = Object.entries(folders).flatMap(([folder, ids]) =>
    ids.map(async (id) => parseLesson(id, await readContent(`${folder}/${id}.md`))),
  );
  return Promise.all(loading);
}

export function parseForeign({ format, text }: ForeignText): Lesson {
  return format === 'yaml' ? parseYamlExercise(text) : parseLesson(foreignId, text);
}

/** Starts a lesson from a file or a link, which then replaces the last such lesson in the list. */
export async function startForeign(runner: LessonRunner, foreign: ForeignText): Promise<Running> {
  const running = await runner.start(parseForeign(foreign));
  for (const key of Object.values(foreignKeys)) host.storage.removeItem(key);
  host.storage.setItem(foreignKeys[foreign.format], foreign.text);
  const solved = readSolved();
  solved.delete(foreignId);
  writeSolved(solved);
  return running;
}

export function readForeign(): ForeignText | undefined {
  for (const format of ['markdown', 'yaml'] as const) {
    const text = host.storage.getItem(foreignKeys[format]);
    if (text !== null) return { format, text };
  }
  return undefined;
}

export function readSolved(): Set<string> {
  return new Set(host.storage.getItem(solvedKey)?.split(','));
}

export function markSolved(id: string): void {
  writeSolved(readSolved().add(id));
}

function writeSolved(ids: ReadonlySet<string>): void {
  host.storage.setItem(solvedKey, [...ids].join(','));
}

async function readContent(path: string): Promise<string> {
  const response = await send(host.urlOfFile(`/page/lessons/content/${path}`), { method: 'GET' });
  if (!response.ok) throw new Error(`The file ${path} of the lessons is missing.`);
  return response.text();
}
