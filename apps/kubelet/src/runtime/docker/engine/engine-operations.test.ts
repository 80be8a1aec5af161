import type Docker from 'dockerode';
import { test, expect } from 'vitest';
import { RuntimeError } from '../../runtime-error.ts';
import { criOperation, interceptRequests } from './engine-operations.ts';

test.each([
  ['POST', '/containers/create?', 'create_container'],
  ['POST', '/containers/abc/start?', 'start_container'],
  ['DELETE', '/containers/abc?', 'remove_container'],
  ['GET', '/containers/json?', 'list_containers'],
  ['GET', '/containers/abc/json?', 'container_status'],
  ['GET', '/images/host/team/web:1/json', 'image_status'],
  ['GET', '/events?', undefined],
])('%s %s is the operation %s', (method, path, operation) => {
  expect(criOperation(method, path)).toBe(operation);
});

test('requests to the engine are measured and fail with Docker’s message, and a missing container counts as no error', () => {
  const errors = [
    undefined,
    { statusCode: 404, json: { message: 'gone' } },
    { statusCode: 500, message: '(HTTP code 500) server error - broken ' },
  ];
  const dial = (_: unknown, callback: (error: unknown) => void): void => callback(errors.shift());
  const client = { modem: { dial } } as unknown as Docker;
  const seen: unknown[] = [];
  interceptRequests(client, (operation, _, hasFailed) => seen.push([operation, hasFailed]));
  const answered: unknown[] = [];
  const request = { method: 'GET', path: '/containers/a/json?', statusCodes: {} };
  for (let index = 0; index < 3; index++) client.modem.dial(request, (error) => answered.push(error));
  expect(seen).toEqual([false, false, true].map((hasFailed) => ['container_status', hasFailed]));
  expect(answered).toMatchObject([
    undefined,
    { statusCode: 404, message: 'gone' },
    { statusCode: 500, message: 'broken' },
  ]);
  expect(answered[1]).toBeInstanceOf(RuntimeError);
});
