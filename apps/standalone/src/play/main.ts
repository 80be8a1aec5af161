import { createInterface } from 'node:readline';
import { once } from 'node:events';
import { explainOwnError } from '@wherry/command-line/explain-error';
import { startPlayground, type PlayOptions } from './start-playground.ts';

// `wherry play` starts this program with its options as JSON. The program answers with one line of JSON, and runs until
// its input is closed. So it never outlives the command, on any operating system.
const stopped = Promise.race([
  once(createInterface({ input: process.stdin }), 'close'),
  ...(['SIGINT', 'SIGTERM'] as const).map((signal) => new Promise((resolve) => process.on(signal, resolve))),
]);
// The command may be gone before the answer is written.
process.stdout.on('error', () => undefined);
const options = JSON.parse(process.argv[2] ?? '') as PlayOptions;
try {
  await using playground = await startPlayground(options);
  const { config, kubeconfig, runsPrograms, ingressUrl } = playground;
  process.stdout.write(`${JSON.stringify({ config, kubeconfig, runsPrograms, ingressUrl })}\n`);
  await stopped;
} catch (error) {
  process.stdout.write(`${JSON.stringify({ error: explainOwnError(error, { port: options.port }) })}\n`);
  process.exitCode = 1;
}
process.stdin.destroy();
