import { pods } from '@wherry/api';
import { expect, test } from 'vitest';
import { RestClient } from './rest-client.ts';

test('keeps a name inside its segment of the path', () => {
  const client = new RestClient({ servers: ['https://127.0.0.1:1'] }).resource(pods);
  expect(client.path('a', '../b?c')).toBe('/api/v1/namespaces/a/pods/..%2Fb%3Fc');
  expect(() => client.path('a', '..')).toThrow(`invalid name "..": may not be '..'`);
  expect(() => client.path('.', 'b')).toThrow(`invalid name ".": may not be '.'`);
});
