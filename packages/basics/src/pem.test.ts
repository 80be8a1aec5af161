import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodePem } from './pem.ts';

const malformed = [
  'a comment',
  '-----BEGIN A-----\nAAAA',
  '-----BEGIN A-----\nAAAA\n-----END B-----',
  '-----BEGIN A-----\nAAA\n-----END A-----',
  '-----BEGIN A-----\nAA*A\n-----END A-----',
  ' -----BEGIN A-----\nAAAA\n-----END A-----',
  '-----BEGIN A-----\nAAAA\n-----END A----- more',
];

test('all blocks are found between malformed ones, with any line length and line ending', () => {
  const block = fc.record({
    label: fc.constantFrom('CERTIFICATE', 'EC PRIVATE KEY'),
    hasHeaders: fc.boolean(),
    base64: fc.base64String({ maxLength: 200, size: 'max' }),
  });
  const part = fc.record({ block, before: fc.constantFrom(...malformed), width: fc.integer({ min: 1, max: 80 }) });
  fc.assert(
    fc.property(fc.array(part), fc.constantFrom('\n', '\r\n', ' \n'), (parts, ending) => {
      const lines = parts.flatMap(({ block: { label, hasHeaders, base64 }, before, width }) => [
        before,
        `-----BEGIN ${label}-----`,
        ...(hasHeaders ? ['Name: a', ''] : []),
        ...(base64.match(new RegExp(`.{1,${width}}`, 'g')) ?? []),
        `-----END ${label}-----`,
      ]);
      expect(decodePem(lines.join(ending))).toEqual(parts.map((one) => one.block));
    }),
  );
});
