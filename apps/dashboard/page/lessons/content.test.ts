import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { commandsOf } from './format/lesson.ts';
import { parseLesson } from './format/parse-lesson.ts';

const folder = join(import.meta.dirname, 'content');
const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
const index = parse(read('index.yaml')) as Record<string, string[]>;
const paths = Object.entries(index).flatMap(([name, ids]) => ids.map((id) => `${name}/${id}.md`));

test('the index lists all lessons, and their names differ', () => {
  expect(paths.toSorted()).toEqual(globSync('*/*.md', { cwd: folder }).toSorted());
  expect(new Set(paths.map((path) => basename(path))).size).toBe(paths.length);
});

test.for(paths)('%s has a topic, and each step has a hint and labelled checks', (path) => {
  const { topic, keywords, steps } = parseLesson(path, read(path));
  expect([topic, keywords[0]]).toEqual([expect.any(String), expect.any(String)]);
  for (const { hints, check } of steps) {
    expect(hints).not.toEqual([]);
    expect(check.filter(({ label }) => label.length === 0)).toEqual([]);
  }
});

test.for(index.exercises)('the exercise %s can share a namespace with other objects', (id) => {
  const { setUp, steps } = parseLesson(id, read(`exercises/${id}.md`));
  for (const { app, object } of setUp) expect(app?.name ?? object.metadata.name).toMatch(/^toy-/);
  for (const { text } of commandsOf([...steps[0].text, ...steps[0].solution])) expect(text).toContain('-n $NAMESPACE');
});

test.for(index.course)('the lesson %s links to source files that exist', (id) => {
  const links = Array.from(read(`course/${id}.md`).matchAll(/\]\((\/.+?)\)/g), ([, path]) => path);
  expect(links).not.toEqual([]);
  expect(links.filter((path) => !existsSync(join(folder, '../../../../..', path)))).toEqual([]);
});
