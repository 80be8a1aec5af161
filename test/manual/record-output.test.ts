import { expect, test } from 'vitest';
import { parsePage } from '../harness/pages/markdown.ts';
import { asOnOrdinaryHost } from '../harness/pages/ordinary-host.ts';
import { withRecordings } from '../harness/pages/record-output.ts';
import { checkoutRoot } from '../harness/programs.ts';

const example = (shown: string): string => ['```sh', 'run', '```', '```text', shown, '```', ''].join('\n');
const comment = (pattern: string, options = ''): string => `<!-- pattern${options}\n${pattern}\n-->\n`;

/** Records the same text for all blocks of a page. */
function record(source: string, printed: string): string {
  const outputs = parsePage(source).blocks.flatMap(({ output }) => output ?? []);
  return withRecordings(
    source,
    outputs.map((output) => ({ output, printed })),
  );
}

test('the first recording moves each pattern into a comment, and later ones keep it', () => {
  const recorded = (shown: string): string => (example(shown) + comment('pod-...')).repeat(2);
  expect(record(example('pod-...').repeat(2), 'pod-1\n')).toBe(recorded('pod-1'));
  expect(record(recorded('pod-1'), 'pod-2\n')).toBe(recorded('pod-2'));
});

test('output that never varies gets no comment', () => {
  expect(record(example('A B'), 'A   B\n')).toBe(example('A   B'));
});

test('a block in a list stays indented', () => {
  const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, '  ');
  expect(record(indented(example('a...')), 'a1')).toBe(indented(example('a1') + comment('a...')));
});

test('long output loses its longest gaps, but no line of the pattern', () => {
  const printed = 'a\nb\nkept\nc\nd\ne';
  const four = comment('...\nkept\n...', ', show 4 lines');
  const one = comment('...\nkept\n...', ', show 1 lines');
  expect(record(example('') + four, printed)).toBe(example('a\nb\nkept\n...') + four);
  expect(record(example('') + one, printed)).toBe(example('...\nkept\n...') + one);
});

test('a long line is cut, unless the pattern needs its end', () => {
  const line = `${'x'.repeat(200)}end`;
  expect(record(example('x...'), line)).toContain(example(`${'x'.repeat(200)}...`));
  expect(record(example('x...end'), line)).toContain(example(line));
});

test('output that does not match is not recorded', () => {
  expect(() => record(example('a...'), 'b')).toThrow('line 4: the recording lacks a line of its pattern: a...');
});

test.each([
  { printed: `${checkoutRoot}docs in /var/lib/home`, shown: '/root/wherry/docs in /root' },
  { printed: 'a pod sandbox on node/sandbox at 198.19.254.2', shown: 'a pod sandbox on node/desktop at 192.168.1.20' },
  { printed: '198.19.2.3 --token aaaaaa.bbbbbbbbbbbbbbbb', shown: '192.0.2.13 --token abcdef.0123456789abcdef' },
  { printed: 'eyJhbGciOiJSUzI1NiIsImtp.payload.signature', shown: 'eyJhbGciOiJSUzI1NiIs...' },
  { printed: 'ok\nwarn missing CAP_SYS_RESOURCE\nok', shown: 'ok\nok' },
  { printed: '/srv/wherry-cluster-2/1/home/state   ok', shown: '/var/lib/wherry                      ok' },
])('a recording shows $shown', ({ printed, shown }) => {
  expect(asOnOrdinaryHost(printed)).toBe(shown);
});
