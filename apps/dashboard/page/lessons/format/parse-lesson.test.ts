import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readLessonFile } from './lesson-file.ts';
import { commandsOf, LessonError, plainTextOf } from './lesson.ts';
import { parseLesson } from './parse-lesson.ts';

const fence = (language: string, text: string): string => `\`\`\`${language}\n${text}\n\`\`\``;
const lesson = `---
topic: Pods
needs: [storage]
---
# Title
INTRODUCTION
## Set-up
${fence('yaml', 'kind: LessonApp\nname: shop\n---\napiVersion: v1\nkind: Secret\nmetadata: { name: key }')}
## First step
Text
### Hint
One
### Hint 2
Two
### Solution
${fence('sh', 'date\necho $NAMESPACE')}
### Check
The pod exists.
${fence('cel', "true &&\nexists('pod/web')")}
${fence('request', 'url: http://shop/cart\ncontains: Hello')}
`;
const parse = (text: string) => parseLesson('extra', text);
const withoutFunctions = (text: string): unknown => JSON.parse(JSON.stringify(parse(text)));
const introductionOf = (text: string) => parse(lesson.replace('INTRODUCTION', () => text)).introduction;

test('a lesson has settings, a set-up and steps, with the lines of the file', () => {
  const { steps, ...others } = parse(lesson);
  expect(others).toMatchObject({
    title: 'Title',
    topic: 'Pods',
    needs: ['storage'],
    setUp: [
      { line: 9, app: { name: 'shop' } },
      { line: 12, object: { kind: 'Secret' } },
    ],
  });
  const [{ hints, solution, check }] = steps;
  expect(hints.map(plainTextOf)).toEqual(['One', 'Two']);
  expect(commandsOf(solution)).toMatchObject([{ text: 'date\necho $NAMESPACE', line: 24 }]);
  expect(check.map(({ line, label }) => [line, plainTextOf(label)])).toEqual([
    [30, 'The pod exists.'],
    [34, ''],
  ]);
  expect(check[1]).toMatchObject({ request: { url: new URL('http://shop/cart'), contains: 'Hello' } });
});

test('a file from Windows gives the same lesson', async () => {
  const windows = `\uFEFF${lesson.replaceAll('\n', '\r\n')}`;
  expect(withoutFunctions(windows)).toEqual(withoutFunctions(lesson));
  for (const bytes of [Buffer.from(windows), Buffer.from(windows, 'utf16le'), Buffer.from(windows, 'utf16le').swap16()])
    expect(withoutFunctions(await readLessonFile(new Blob([bytes])))).toEqual(withoutFunctions(lesson));
});

test('a large or binary file is refused', async () => {
  const large = lesson + 'a'.repeat(10 << 20);
  expect(() => parse(large)).toThrow('at most 128 KiB');
  await expect(readLessonFile(new Blob([large]))).rejects.toThrow('at most 128 KiB');
  await expect(readLessonFile(new Blob([Uint8Array.of(0x23, 0xe9, 0x20)]))).rejects.toThrow('UTF-8');
});

test.for([
  ['<script>alert(1)</script>', '<script>alert(1)</script>'],
  ['<img src=x onerror=alert(1)>', '<img src=x onerror=alert(1)>'],
  ['[a](javascript:alert(1))', '[a](javascript:alert(1))'],
  ['[a](JaVa&#83;cript:alert(1))', '[a](JaVaScript:alert(1))'],
  ['[a](data:image/png;base64,AA) [b](//other.example) [c](/cluster/api) [d](/apps/../x.ts)', 'a b c d'],
  ['![cat](https://other.example/cat.png)', '[Image, not loaded: cat]'],
])('%s stays text', ([given, shown]) => {
  const content = introductionOf(given);
  expect(plainTextOf(content)).toBe(shown);
  expect(JSON.stringify(content)).not.toMatch(/"type":"(link|source)"|"tag":"(?!p"|span")/);
});

test('links lead to the web or to a source file', () => {
  expect(introductionOf('[a](https://kubernetes.io/)[b](/apps/scheduler/src/main.ts)')).toMatchObject([
    { children: [{ url: 'https://kubernetes.io/' }, { path: 'apps/scheduler/src/main.ts' }] },
  ]);
});

test.for(['*', '> ', '[', '- '])('thousands of nested "%s" give a shallow tree', (mark) => {
  const text = `${mark.repeat(20_000)}a${mark.repeat(20_000)}\n\n`;
  expect(plainTextOf(parse(`${lesson}\n${text}`.replace('INTRODUCTION', '')).introduction)).toBe('');
  if (mark === '*') expect(plainTextOf(introductionOf(text))).toBe('a');
});

test.for([
  ['topic: Pods', 'tpoic: Pods', 'Line 2: the field "tpoic" is unknown'],
  ['topic: Pods', 'format: 2', 'Line 2: this version of Wherry reads only lessons of the format 1'],
  ['[storage]', '[coffee]', 'Line 3: "needs" must be a list'],
  ['# Title', 'Title', 'Line 4: a lesson begins with its title'],
  ['name: shop', 'name: [shop', 'Line 11: the YAML is invalid'],
  ['name: shop', 'name: shop\nreplica: 2', 'Line 11: the field "replica" is unknown'],
  ['kind: Secret', 'kinds: Secret', 'Line 12: an object needs apiVersion, kind'],
  ['```yaml', '```sh', 'Line 8: a set-up has only objects'],
  ['# Title', '#\u00a0Title', 'Line 5: replace the no-break space'],
  ['echo $', 'echo\u00a0$', 'Line 25: a command must have no tab and no invisible character'],
  ['### Hint 2', '### Tip', 'Line 20: a step has only'],
  ['### Solution', '### Hint', 'Line 16: a step needs "### Solution"'],
  ['### Check', '### Hint', 'Line 16: a step needs "### Check"'],
  ['echo $', 'echo \u202e$', 'Line 25: a command must have no tab'],
  ['exists(', 'exist(', "Line 31: the expression is invalid: undeclared reference to 'exist'"],
  ["true &&\nexists('pod/web')", '1 + 1', 'Line 30: the expression is invalid: the result must be true or false'],
  ['```cel', '```js', 'Line 29: the block of a check has the language cel or request'],
  ['http://shop', 'file://shop', 'Line 34: "url" must begin with http://'],
  ['## First step', `${'## A\n'.repeat(50)}## B`, 'Line 66: a lesson has at most 50 steps'],
])('with %j as %j, the message names the line', ([right, wrong, message]) => {
  expect(() => parse(lesson.replace(right, () => wrong))).toThrow(message);
});

test('a damaged lesson is accepted, or refused with one of its lines', () => {
  const lines = lesson.split('\n');
  const line = fc.oneof(
    fc.constantFrom(...lines),
    fc.string(),
    fc.constantFrom('null', '- a', 'keywords: ~', '> ```sh'),
  );
  const edits = fc.array(fc.tuple(fc.nat(lines.length), fc.nat(2), line), { maxLength: 4 });
  fc.assert(
    fc.property(edits, (changes) => {
      const changed = changes.reduce((all, [at, removed, added]) => all.toSpliced(at, removed, added), lines);
      try {
        expect(parse(changed.join('\n')).steps.length).toBeGreaterThan(0);
      } catch (error) {
        expect(error).toBeInstanceOf(LessonError);
        expect(Number(/^Line (\d+): /.exec(error.message)[1])).toBeLessThanOrEqual(changed.length);
      }
    }),
    { numRuns: 500 },
  );
});
