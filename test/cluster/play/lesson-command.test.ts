import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { endlessExpression, exampleExpression, exampleLesson } from '../../harness/example-lesson.ts';
import { checkoutRoot } from '../../harness/programs.ts';

const wherry = `${checkoutRoot}apps/wherry/bin/wherry`;
const folder = mkdtempSync(join(tmpdir(), 'lessons-'));
afterAll(() => rmSync(folder, { recursive: true }));

const scale = 'kubectl scale deployment shop --replicas=3';

function verify(files: Record<string, string>, ...more: string[]): Promise<{ code: number; stdout: string }> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return new Promise((resolve) => {
    const args = ['lesson', 'verify', ...Object.keys(files), ...more];
    execFile(wherry, args, { cwd: folder }, (error, stdout) => resolve({ code: Number(error?.code ?? 0), stdout }));
  });
}

test('the lesson of the manual gives the output of the manual', async () => {
  const { code, stdout } = await verify({ 'scale.md': exampleLesson });
  expect(code).toBe(0);
  expect(readFileSync(`${checkoutRoot}docs/lessons.md`, 'utf8')).toContain(`\`\`\`text\n${stdout}\`\`\``);
});

test("all of Wherry's lessons are verified", async () => {
  const paths = globSync(`${checkoutRoot}apps/dashboard/page/lessons/content/*/*.md`);
  const { code, stdout } = await verify({}, ...paths);
  expect(code, stdout).toBe(0);
});

test('each mistake of a lesson is reported with its line', async () => {
  const changes = [
    [
      exampleExpression,
      "isRolledOut(get('deployment/shop'))",
      'Line 35: the check of "Scale the Deployment" passes before',
    ],
    [
      'readyReplicas',
      'readyRelpicas',
      'Line 35: the check of "Scale the Deployment" fails after its solution: no such key',
    ],
    [exampleExpression, endlessExpression, 'The check in line 35 of the lesson is wrong: it exceeds the cost limit'],
    ['deployment/shop', 'deploymnet/shop', 'line 35 of the lesson is wrong: the cluster has no kind "deploymnet"'],
    [
      scale,
      `${scale} --now\necho`,
      'Line 27: the solution ends with the exit code 1.\n        error: unknown flag: --now',
    ],
    [scale, 'echo {} | jq .', 'jq: it runs only in a browser'],
    [scale, String.raw`printf 'a\033]0;b\007'; helm list`, 'a ]0;b This browser tab does not have the command helm'],
    ['name: shop', 'name: shop\npod: { nodeSelecter: {} }', 'Line 8: the object was not created'],
    ['kind: LessonApp\nname: shop', '{ apiVersion: v1, kind: Node, metadata: { name: a } }', 'no namespaced kind Node'],
    [
      'url: http://shop/',
      'url: http://shop/\ncontains: Goodbye',
      'Line 53: the check of "Add a Service" fails after its solution: the response is',
    ],
    ['# More pods', `# More pods\n${'a'.repeat(10 << 20)}`, 'A lesson has at most 128 KiB'],
  ] as const;
  const files = changes.map(([right, wrong], index) => [`${index}.md`, exampleLesson.replace(right, () => wrong)]);
  const { code, stdout } = await verify(Object.fromEntries(files), 'absent.md');
  const reports = stdout.split(/^\w+\.md\n/m).slice(1);
  const expected = [...changes.map(([, , message]) => message), 'no such file'];
  expect(reports).toEqual(expected.map((message) => expect.stringContaining(message)));
  expect(code).toBe(1);
});

test('the commands of a lesson reach no file and no port of the machine', async () => {
  let connections = 0;
  const server = createServer((_, response) => response.end()).on('connection', () => connections++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  writeFileSync(join(folder, 'private'), 'secret');
  const refused = [
    `cat ${folder}/private`,
    `kubectl create configmap a --from-file=${folder}/private`,
    `curl ${address}`,
    `kubectl apply -f ${address}`,
    `kubectl --server=${address} get pods`,
  ].map((command) => `if ${command}; then exit 1; fi`);
  const script = [...refused, `mkdir -p ${folder}; date > ${folder}/written`, scale].join('\n');
  const { code, stdout } = await verify({ 'curious.md': exampleLesson.replace(scale, script) });
  expect(code, stdout).toBe(0);
  expect([connections, existsSync(join(folder, 'written'))]).toEqual([0, false]);
});

test('open serves the playground with a link to the lesson, which verify accepts too', async () => {
  writeFileSync(join(folder, 'open.md'), exampleLesson);
  const child = spawn(wherry, ['lesson', 'open', 'open.md', '--port=0', '--no-browser'], { cwd: folder });
  onTestFinished(() => void child.kill());
  const [line] = await once(createInterface({ input: child.stdout }), 'line');
  const link = /^The playground is at (http:\/\/127\.0\.0\.1:\d+\/#markdown=\S+)$/.exec(line)![1]!;
  expect(await (await fetch(link)).text()).toContain('<title>Wherry playground</title>');
  child.kill('SIGINT');
  expect(await once(child, 'close')).toEqual([130, null]);
  await expect(fetch(link)).rejects.toThrow('fetch failed');
  expect(await verify({}, link)).toMatchObject({ code: 0 });
});

test('open without an argument serves the list of lessons', async () => {
  const child = spawn(wherry, ['lesson', 'open', '--port=0', '--no-browser'], { cwd: folder });
  onTestFinished(() => void child.kill());
  const outputs = [child.stdout, child.stderr].map((input) => once(createInterface({ input }), 'line'));
  const [line] = await Promise.race(outputs);
  expect(line).toMatch(/^The playground is at http:\/\/127\.0\.0\.1:\d+\/#\/lessons$/);
});
