import type { Status } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { RawClient } from '../testing/raw-client.ts';

let cluster: TestApiserver;
let client: RawClient;
beforeAll(async () => {
  cluster = await startTestApiserver();
  client = new RawClient(cluster.config);
});
afterAll(() => {
  client.close();
  return cluster.close();
});

async function post(resource: string, body: string, query = '', type = 'application/json') {
  const path = `/api/v1/namespaces/default/${resource}?dryRun=All${query}`;
  const answer = await client.send('POST', path, { body, headers: { 'content-type': type }, timeoutMs: 60_000 });
  return { ...(JSON.parse(answer.body.toString()) as Status), code: answer.status };
}

const emptyContainers = (count: number) =>
  `{"metadata":{"name":"a"},"template":{"spec":{"containers":[${'{},'.repeat(count)}{}]}}}`;

test('only the first hundred errors of an object are returned', async () => {
  const { code, message, details } = await post('podtemplates', emptyContainers(5_000));
  expect(code).toBe(422);
  expect(details?.causes).toHaveLength(100);
  expect(message).toMatch(
    /^PodTemplate "a" is invalid: \[template.spec.containers\[0\].name: Required value, .*, and more errors\]$/,
  );
});

test('an invalid object with too many fields is rejected with the errors of its first fields', async () => {
  const { code, details } = await post('podtemplates', emptyContainers(200_000));
  expect(code).toBe(422);
  expect(details?.causes?.[0]).toMatchObject({ field: 'template.spec.containers[0].name', message: 'Required value' });
  expect(details?.causes?.at(-1)?.message).toContain('more than 100000 fields');
});

test('a valid object with too many fields is rejected with 413', async () => {
  const data = Object.fromEntries(Array.from({ length: 100_000 }, (_, i) => [`k${i}`, '']));
  expect(await post('configmaps', JSON.stringify({ metadata: { name: 'a' }, data }))).toMatchObject({
    code: 413,
    message: 'Request entity is too large: the object has more than 100000 fields and list items',
  });
});

test('a long value is truncated in an error message', async () => {
  const { code, message = '' } = await post(
    'configmaps',
    JSON.stringify({ metadata: { name: 'a', labels: { a: '!'.repeat(1_000_000) } } }),
  );
  expect(code).toBe(422);
  expect(message).toContain('!!!...: must be no more than 63');
  expect(message.length).toBeLessThan(10_000);
});

test('YAML can use one anchor more than a hundred times', async () => {
  const uses = Array.from({ length: 101 }, (_, i) => `  k${i}: *v\n`).join('');
  const created = await post(
    'configmaps',
    `metadata: { name: a }\ndata:\n  first: &v text\n${uses}`,
    '',
    'application/yaml',
  );
  expect(created).toMatchObject({ code: 201, data: { k0: 'text', k100: 'text' } });
});

test.each([
  ['"odd":1,"immutable":true,"immutable":false', 'unknown field "odd", duplicate field "immutable"'],
  ['"immutable":true,"immutable":false,"odd":1', 'duplicate field "immutable", unknown field "odd"'],
  ['"immutable":true,"odd":1,"immutable":false', 'unknown field "odd", duplicate field "immutable"'],
  ['"b":1,"2":1,"data":{"a":"","a":"","a":""}', 'unknown field "b", unknown field "2", duplicate field "data.a"'],
  ['"odd":{"a":1,"a":1},"odd":1', 'unknown field "odd"'],
])('the strict errors of %s are in the order of the body', async (fields, errors) => {
  const { message } = await post('configmaps', `{"metadata":{"name":"a"},${fields}}`, '&fieldValidation=Strict');
  expect(message?.split('strict decoding error: ')[1]).toBe(errors);
});
