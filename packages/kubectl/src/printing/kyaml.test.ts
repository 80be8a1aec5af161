import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { toKyaml } from './kyaml.ts';

test('a parser of YAML reads the same values from KYAML', () => {
  const text = fc.string({ unit: fc.constantFrom(...' \t\n\r"\\:#-.,{yn1é'.split('')) });
  const item = fc.oneof(text, fc.integer(), fc.constant(null), fc.array(fc.dictionary(text, text)), fc.array(text));
  fc.assert(
    fc.property(fc.dictionary(text, item), (value) => {
      expect(parse(toKyaml(value))).toEqual(value);
    }),
  );
});
