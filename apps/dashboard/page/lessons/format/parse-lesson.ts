import { isMap } from '@wherry/apimachinery';
import { CompilationError } from '@wherry/cel';
import type { KubeObject } from '../../client/resource.ts';
import { parseManifests, type Manifest } from '../../editor/manifest-text.ts';
import type { App } from '../../picture/source/sandbox.ts';
import { compileCheck } from './expression.ts';
import { checkSize } from './lesson-file.ts';
import { allNeeds, commandsOf, isTypable, LessonError } from './lesson.ts';
import type { Code, Condition, Content, Lesson, Need, RequestCheck, SetUpEntry, Step } from './lesson.ts';
import { readSections, type Section } from './markdown.ts';

const maxSteps = 50;
const maxConditions = 10;
const maxSetUpObjects = 100;
const appFields = ['kind', 'name', 'replicas', 'script', 'pod', 'container', 'simulated'];

/** Parses the Markdown of a lesson. The apiserver checks its objects. @throws {Error} with the line or the limit */
export function parseLesson(id: string, file: string): Lesson {
  checkSize(new Blob([file]).size);
  const text = file.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  checkHeadingMarks(text);
  const [frontMatter = '', yaml = ''] = /^---[ \t]*\n([^]*?)^---[ \t]*$/my.exec(text) ?? [];
  // Empty lines in place of the front matter keep the numbers of the other lines.
  const [before, head, ...sections] = readSections(
    frontMatter.replaceAll(/[^\n]/g, '') + text.slice(frontMatter.length),
  );
  if (head?.level !== 1 || before!.content.length > 0 || head.title === '')
    throw new LessonError(frontMatter.split('\n').length, 'a lesson begins with its title, such as "# My first pod".');
  for (const { content } of [head, ...sections]) checkCommands(content);
  const chapters = groupChapters(sections);
  const setUps = chapters.filter(([{ title }]) => /^set[- ]?up$/i.test(title));
  const steps = chapters.filter((chapter) => !setUps.includes(chapter));
  if (steps.length === 0) throw new LessonError(head.line, 'a lesson needs a step, which begins with "## Its title".');
  if (steps.length > maxSteps)
    throw new LessonError(steps[maxSteps]![0].line, `a lesson has at most ${maxSteps} steps.`);
  return {
    id,
    title: head.title,
    ...parseFrontMatter(yaml),
    introduction: head.content,
    setUp: parseSetUp(setUps.flat()),
    steps: steps.map(parseStep),
  };
}

/** A section of the level 2, and those below it. */
type Chapter = [Section, ...Section[]];

function groupChapters(sections: readonly Section[]): Chapter[] {
  const chapters: Chapter[] = [];
  for (const section of sections) {
    if (section.level === 2) chapters.push([section]);
    else if (section.level === 3 && chapters.length > 0) chapters.at(-1)!.push(section);
    else throw new LessonError(section.line, 'a step must begin here, with "## ". For other headings, use "#### ".');
  }
  return chapters;
}

/** Text from a web page or a word processor can have no-break spaces. */
function checkHeadingMarks(text: string): void {
  const offset = text.search(/^#+\u00a0/m);
  if (offset >= 0)
    throw new LessonError(1 + countLineEnds(text, offset), 'replace the no-break space after "#" with a space.');
}

function checkCommands(content: readonly Content[]): void {
  for (const { text, line } of commandsOf(content)) {
    const offset = text.split('\n').findIndex((one) => !isTypable(one) || one.includes('\u00a0'));
    if (offset >= 0) throw new LessonError(line + offset, 'a command must have no tab and no invisible character.');
  }
}

function parseFrontMatter(text: string): Pick<Lesson, 'topic' | 'level' | 'keywords' | 'needs' | 'picture'> {
  const [document] = parseYaml({ text, line: 2 });
  if (document === undefined) return { keywords: [], needs: [], picture: 'cluster' };
  const { format = 1, topic, level, keywords = [], needs = [], picture = 'cluster' } = document.value;
  const { fail } = document;
  if (format !== 1) fail('format', 'this version of Wherry reads only lessons of the format 1.');
  checkFields(document, ['format', 'topic', 'level', 'keywords', 'needs', 'picture']);
  for (const [name, value] of Object.entries({ topic, level }))
    if (value !== undefined && typeof value !== 'string') fail(name, `"${name}" must be a text.`);
  if (!Array.isArray(keywords) || keywords.some((word) => typeof word === 'object'))
    fail('keywords', '"keywords" must be a list of words.');
  if (!Array.isArray(needs) || !needs.every((need) => allNeeds.includes(need)))
    fail('needs', `"needs" must be a list with some of ${allNeeds.join(', ')}.`);
  if (picture !== 'cluster' && picture !== 'application') fail('picture', '"picture" must be cluster or application.');
  return {
    topic: topic as string | undefined,
    level: level as string | undefined,
    keywords: (keywords as unknown[]).map(String),
    needs: needs as Need[],
    picture: picture as Lesson['picture'],
  };
}

function parseSetUp(sections: readonly Section[]): SetUpEntry[] {
  const documents = sections.flatMap(({ content }) => allCodeOf(content)).flatMap(parseSetUpBlock);
  const extra = documents[maxSetUpObjects];
  if (extra !== undefined) throw new LessonError(extra.line, `a set-up has at most ${maxSetUpObjects} objects.`);
  return documents.map((document) => {
    const { value, line } = document;
    if (value['kind'] === 'LessonApp') {
      checkFields(document, appFields);
      if (typeof value['name'] !== 'string') throw new LessonError(line, 'a LessonApp needs a name.');
      return { line, app: value as unknown as App };
    }
    const { apiVersion, kind, metadata } = value;
    if (![apiVersion, kind, isMap(metadata) && metadata['name']].every((field) => typeof field === 'string'))
      throw new LessonError(line, 'an object needs apiVersion, kind and metadata.name.');
    return { line, object: value as KubeObject };
  });
}

function parseSetUpBlock(code: Code): YamlDocument[] {
  if (['yaml', 'yml', 'json'].includes(code.language)) return parseYaml(code);
  throw new LessonError(code.line - 1, 'a set-up has only objects, in blocks of the language yaml.');
}

function parseStep([{ title, line, content: text }, ...sections]: Chapter): Step {
  const kindOf = (section: Section): string | undefined =>
    /^(hint|solution|check)s?(?: \d+)?$/.exec(section.title.toLowerCase())?.[1];
  const unknown = sections.find((section) => kindOf(section) === undefined);
  if (unknown !== undefined)
    throw new LessonError(
      unknown.line,
      'a step has only "### Hint", "### Solution" and "### Check". Use "#### " here.',
    );
  const contentsOf = (kind: string): Content[][] =>
    sections.filter((section) => kindOf(section) === kind).map(({ content }) => content);
  const solution = contentsOf('solution').flat();
  if (commandsOf(solution).length === 0)
    throw new LessonError(line, 'a step needs "### Solution", with a block of the language sh.');
  const check = parseCheck(contentsOf('check').flat());
  if (check.length === 0)
    throw new LessonError(line, 'a step needs "### Check", with a block of the language cel or request.');
  return { line, title, text, hints: contentsOf('hint'), solution, check };
}

/** The text before each block is its label. */
function parseCheck(content: readonly Content[]): Condition[] {
  const conditions: Condition[] = [];
  let label: Content[] = [];
  for (const part of content) {
    if (typeof part === 'string' || part.type !== 'code') {
      const [nested] = allCodeOf([part]);
      if (nested) throw new LessonError(nested.line - 1, 'the block of a check cannot be in a list or a quotation.');
      label.push(part);
      continue;
    }
    const { language, line } = part;
    if (conditions.length === maxConditions)
      throw new LessonError(line - 1, `a check has at most ${maxConditions} blocks.`);
    if (language === 'cel') conditions.push({ line, label, expression: parseExpression(part) });
    else if (language === 'request') conditions.push({ line, label, request: parseRequest(part) });
    else throw new LessonError(line - 1, 'the block of a check has the language cel or request.');
    label = [];
  }
  return conditions;
}

function parseExpression({ text, line }: Code): ReturnType<typeof compileCheck> {
  try {
    return compileCheck(text);
  } catch (error) {
    if (!(error instanceof CompilationError)) throw error;
    const { at, message } = error.issues[0]!;
    throw new LessonError(line + countLineEnds(text, at), `the expression is invalid: ${message.slice(0, 200)}`);
  }
}

function parseRequest(code: Code): RequestCheck {
  const [document, ...others] = parseYaml(code);
  if (document === undefined || others.length > 0)
    throw new LessonError(code.line, 'a request needs one "url", such as http://web/.');
  checkFields(document, ['url', 'contains']);
  const { url: address, contains = '' } = document.value;
  const url = typeof address === 'string' ? URL.parse(address) : null;
  if (url?.protocol !== 'http:') return document.fail('url', '"url" must begin with http://, as in http://web/.');
  if (typeof contains !== 'string') return document.fail('contains', '"contains" must be a text. Put it in quotes.');
  return { url, contains };
}

interface YamlDocument {
  readonly value: Manifest;
  readonly line: number;
  /** Throws an error with the line of a field. */
  fail(field: string, problem: string): never;
}

function parseYaml({ text, line }: Pick<Code, 'text' | 'line'>): YamlDocument[] {
  const lineAt = (offset: number): number => line + countLineEnds(text, offset);
  const { documents, problems } = parseManifests(text);
  const [problem] = problems;
  if (problem) throw new LessonError(lineAt(problem.from), `the YAML is invalid: ${problem.message.slice(0, 200)}`);
  return documents.map(({ value, locate }) => ({
    value,
    line: lineAt(locate([]).from),
    fail(field, message) {
      throw new LessonError(lineAt(locate([field]).from), message);
    },
  }));
}

function checkFields({ value, fail }: YamlDocument, known: readonly string[]): void {
  const unknown = Object.keys(value).find((name) => !known.includes(name));
  if (unknown !== undefined)
    fail(unknown, `the field ${JSON.stringify(unknown.slice(0, 60))} is unknown. Use ${known.join(', ')}.`);
}

function allCodeOf(content: readonly Content[]): Code[] {
  return content.flatMap((part) => {
    if (typeof part === 'string') return [];
    return part.type === 'code' ? [part] : allCodeOf(part.children);
  });
}

function countLineEnds(text: string, end: number): number {
  return text.slice(0, end).split('\n').length - 1;
}
