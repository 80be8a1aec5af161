import { notFound, statusError } from '@wherry/apimachinery';
import { secrets } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { expect, test, vi } from 'vitest';
import { PlanExecution, type ExecutorOptions } from './execute.ts';
import { UnconfirmedWrites } from './unconfirmed-writes.ts';

test('the failure of a write to a Secret does not repeat a message that may quote its data', async () => {
  const client = new RestClient({ servers: ['https://127.0.0.1:1'] });
  vi.spyOn(client, 'request').mockRejectedValue(statusError(403, 'Forbidden', 'the webhook denies the token abc', {}));
  const options = { client, outputs: 'everything', resource: () => secrets } as unknown as ExecutorOptions;
  const update = [{ resource: 'secrets', object: { metadata: { namespace: 'ns', name: 'token' } } }];
  await expect(
    new PlanExecution(options, 'ns/token', new UnconfirmedWrites(), new AbortController().signal).run({ update }),
  ).rejects.toMatchObject({
    failure: { reason: 'Forbidden', message: 'the apiserver answered with the status 403' },
  });
});

test.for([
  { what: 'a deleted object', error: notFound({ group: '', resource: 'secrets' }, 'token'), logLevel: 'debug' },
  { what: 'an unknown path', error: statusError(404, 'NotFound', 'no such path', {}), logLevel: 'warn' },
  { what: 'a refusal', error: statusError(403, 'Forbidden', 'denied', {}), logLevel: 'warn' },
])('a write that fails because of $what has the log level $logLevel', async ({ error, logLevel }) => {
  const client = { resource: () => ({ update: () => Promise.reject(error) }) };
  const options = { client, outputs: 'everything', resource: () => secrets } as unknown as ExecutorOptions;
  const update = [{ resource: 'secrets', object: { metadata: { namespace: 'ns', name: 'token' } } }];
  const execution = new PlanExecution(options, 'ns/token', new UnconfirmedWrites(), new AbortController().signal);
  await expect(execution.run({ update })).rejects.toMatchObject({ logLevel });
});
