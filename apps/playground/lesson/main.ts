// `wherry lesson` starts this program with a request as JSON. The exit code is 1 if a lesson has a problem.
import { openAsBlob } from 'node:fs';
import { stat } from 'node:fs/promises';
import { readLessonFile } from '@wherry/dashboard/page/lessons/format/lesson-file.ts';
import { foreignId } from '@wherry/dashboard/page/lessons/format/lesson.ts';
import { packLink, readLessonLink } from '@wherry/dashboard/page/lessons/format/link.ts';
import { parseLesson } from '@wherry/dashboard/page/lessons/format/parse-lesson.ts';
import { fileErrorReason } from '@wherry/command-line';
import { serve } from '../src/build/serve.ts';
import { readPlayground } from './playground-files.ts';
import { startThreadCluster } from './thread-cluster.ts';
import { verifyLesson } from './verify.ts';

/** Each source is the path of a file, or a link. */
type Request = { readonly verify: readonly string[] } | { readonly open?: string; readonly port: number };

const request = JSON.parse(process.argv[2] ?? '') as Request;
// The command closes the input when it ends, so this program never outlives it.
process.stdin.once('close', () => process.exit(1)).resume();
try {
  if ('verify' in request) process.exit((await verifyAll(request.verify)) ? 0 : 1);
  else await open(request.open, request.port);
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException;
  console.error(
    printable(`error: ${code === 'EADDRINUSE' ? 'the port is in use. Choose another one with --port' : message}`),
  );
  process.exit(1);
}

/** Serves the playground, and prints the address of the lesson. */
async function open(source: string | undefined, port: number): Promise<void> {
  let fragment = '#/lessons';
  if (source !== undefined) {
    const text = await read(source);
    parseLesson(foreignId, text);
    fragment = await packLink(text, 'markdown');
  }
  console.log(`http://127.0.0.1:${await serve(await readPlayground(), port)}/${fragment}`);
}

async function verifyAll(sources: readonly string[]): Promise<boolean> {
  const files = await readPlayground();
  const print = (line: string): void => console.log(printable(line));
  let failures = 0;
  for (const source of sources) {
    print(isLink(source) ? 'The lesson of the link' : source);
    try {
      const lesson = parseLesson(foreignId, await read(source));
      await using cluster = await startThreadCluster(files);
      await verifyLesson(lesson, cluster, ({ title }) => print(`  ok    ${title}`));
    } catch (error) {
      failures++;
      print(`  FAIL  ${(error as Error).message.trim().replaceAll('\n', '\n        ')}`);
    }
  }
  if (failures > 0) print(`${failures} of ${sources.length} failed.`);
  else print('Each check fails before its solution, and passes after it.');
  return failures === 0;
}

async function read(source: string): Promise<string> {
  if (isLink(source)) return readLessonLink(source);
  // The error of `openAsBlob` has no reason.
  const info = await stat(source).catch((cause: unknown) => {
    throw new Error(`cannot read ${source}: ${fileErrorReason(cause)}`, { cause });
  });
  if (!info.isFile()) throw new Error(`${source} is not a file.`);
  return readLessonFile(await openAsBlob(source));
}

function isLink(source: string): boolean {
  return /^https?:\/\//.test(source);
}

/** A lesson must not send commands to the user's terminal. */
function printable(text: string): string {
  return text.replaceAll(/(?!\n)[\p{Control}\p{Bidi_Control}]/gu, ' ');
}
