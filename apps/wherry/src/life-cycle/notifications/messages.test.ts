import { expect, test } from 'vitest';
import { composeMessage, encodeMessage } from './messages.ts';

const hostile = '``` @everyone <!channel> <@U1> [a](https://example.com) *b* \u202e\u001b[2J & ```';

function messageAbout(causes: string[], remedy = 'repair it') {
  const problems = causes.map((cause) => ({ subjects: ['a'], cause, remedy }));
  return composeMessage('problem', [{ kind: 'problem', problems, subjects: ['a'] }], 'host1');
}

test('ntfy gets plain text, with the title in a header', () => {
  expect(encodeMessage('ntfy', messageAbout(['It fails.']))).toEqual({
    headers: { title: 'Wherry on host1: 1 new problem', priority: 'high', 'content-type': 'text/plain; charset=utf-8' },
    body: 'It fails.\nrepair it',
  });
});

test('a text cannot leave its block of code in Discord, or mention anybody', () => {
  const { content, ...options } = JSON.parse(encodeMessage('discord', messageAbout([hostile])).body);
  expect(content).toMatch(/^Wherry on host1: 1 new problem\n```\n[^`]+\n```$/);
  expect(content.replaceAll('\n', '')).not.toMatch(/\p{C}/u);
  expect(options).toEqual({ allowed_mentions: { parse: [] }, flags: 4 });
});

test('a text for Slack has no control sequence', () => {
  const { text } = JSON.parse(encodeMessage('slack', messageAbout([hostile])).body);
  expect(text).toMatch(/^Wherry on host1: 1 new problem\n```\n[^`<>]+\n```$/);
  expect(text).toContain('&lt;!channel&gt; &lt;@U1&gt;');
});

test.for(['a', 'ü', '😀'])('1,000 long causes of "%s" fit the limits of all receivers', (character) => {
  const message = messageAbout(
    Array.from({ length: 1_000 }, () => character.repeat(5_000)),
    character.repeat(5_000),
  );
  expect(message.title).toBe('Wherry on host1: 1000 new problems');
  expect(message.text).toMatch(/\.\.\.\n\nAnd 999 more\. Run /);
  expect(message.text.isWellFormed()).toBe(true);
  expect(Buffer.byteLength(message.text)).toBeLessThanOrEqual(4_096);
  expect(JSON.parse(encodeMessage('discord', message).body).content.length).toBeLessThanOrEqual(2_000);
});
