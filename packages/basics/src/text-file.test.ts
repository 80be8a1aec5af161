import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeText, TextEncodingError } from './text-file.ts';

const encodings = [
  (text: string) => Buffer.from(text),
  (text: string) => Buffer.from(`\uFEFF${text}`),
  (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
];

test('text is the same in every encoding and with every line end', () => {
  const line = fc.string({ unit: fc.constantFrom('a', ' ', 'é', '€', '\u010A', '\u0D00', '\uFFFD', '😀') });
  const forms = [fc.constantFrom(...encodings), fc.constantFrom('\n', '\r\n', '\r')] as const;
  fc.assert(
    fc.property(fc.array(line), ...forms, (lines, encode, end) => {
      expect(decodeText(encode(lines.join(end)))).toBe(lines.join('\n'));
    }),
    { seed: 1 },
  );
});

test('any bytes give well-formed text or an error that names a line, and are not changed', () => {
  const mark = fc.constantFrom('', 'fffe', 'feff', 'efbbbf').map((hex) => Buffer.from(hex, 'hex'));
  fc.assert(
    fc.property(mark, fc.uint8Array(), (start, rest) => {
      const bytes = Buffer.concat([start, rest]);
      try {
        expect(decodeText(bytes).isWellFormed()).toBe(true);
      } catch (error) {
        expect(error).toBeInstanceOf(TextEncodingError);
        expect(String(error)).toMatch(/line [1-9]/);
      }
      expect(bytes).toEqual(Buffer.concat([start, rest]));
    }),
    { seed: 1, numRuns: 1000 },
  );
});

test.each([
  ['Windows-1252', Buffer.from('USER=me\r\nPASSWORD=café\r\n', 'latin1'), 'line 2 contains invalid UTF-8'],
  ['UTF-16 without a byte order mark', Buffer.from('a: 1\n', 'utf16le'), 'line 1 contains a zero byte'],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex'), 'line 1 contains a zero byte'],
  ['UTF-16 that is cut off', Buffer.from('\uFEFFa\nb', 'utf16le').subarray(0, -1), 'line 2 contains invalid UTF-16'],
  ['half a character of UTF-16', Buffer.from('\uFEFFa\n\n\uD83D\n', 'utf16le'), 'line 3 contains invalid UTF-16'],
])('%s is refused', (_, bytes, problem) => {
  expect(() => decodeText(bytes)).toThrow(`${problem}; save the file as UTF-8`);
});
