import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readLogs } from '../runtime/docker/streams/logs.ts';
import { parseLogOptions } from './logs.ts';

/** Returns the query that Docker receives for the query of a request for logs. */
async function dockerQuery(query: string): Promise<unknown> {
  let sent: unknown;
  const dial = ({ options }: { options: unknown }, done: (error: null, stream: Readable) => void): void => {
    sent = options;
    done(null, Readable.from([]));
  };
  const options = parseLogOptions(new URLSearchParams(query), 100_000);
  const docker = { modem: { dial } } as never;
  await Array.fromAsync(readLogs(docker, 'id', false, options, new AbortController().signal));
  return sent;
}

test.each([
  ['sinceSeconds=60', { since: '40.000' }],
  ['sinceTime=1970-01-01T00:00:05Z', { since: '5.000' }],
  ['stream=All', { stdout: true, stderr: true }],
  ['stream=Stdout', { stdout: true, stderr: false }],
  ['stream=Stderr', { stdout: false, stderr: true }],
  ['follow=true', { follow: true }],
])('the log option %s selects what Docker sends', async (query, expected) => {
  expect(await dockerQuery(query)).toMatchObject(expected);
});
