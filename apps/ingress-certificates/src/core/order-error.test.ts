import fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeOrderError } from './order-error.ts';

test('an error becomes one line that starts with its cause', () => {
  const error = `unable to generate a certificate for the domains [a.test]: error: one or more domains had a problem:
[a.test] invalid authorization: acme: error: 400 :: urn:ietf:params:acme:error:connection :: refused\n`;
  expect(describeOrderError(error, {})).toBe('invalid authorization: connection: refused');
});

test('a credential is replaced by its name, also if it is quoted or encoded', () => {
  const secrets = fc.string({ minLength: 4 }).map((text) => `k${text}k`);
  fc.assert(
    fc.property(secrets, (secret) => {
      const error = `${secret} ${JSON.stringify(secret)} /${encodeURIComponent(secret)} ${btoa(secret)}`;
      expect(describeOrderError(error, { KEY: secret })).toBe('<KEY> "<KEY>" /<KEY> <KEY>');
    }),
  );
});

test('one token of a list and the query of a URL are hidden, and a TTL is not', () => {
  const credentials = { TOKENS: 'a.test:0123456789abcdef,b.test:fedcba9876543210', TTL: '400' };
  expect(describeOrderError('400 for fedcba9876543210 at "https://dns.test/set?signature=x"', credentials)).toBe(
    '400 for <TOKENS> at "https://dns.test/set"',
  );
});
