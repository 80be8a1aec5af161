import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hostileTexts, paste, shells } from '@wherry/harness/shells';
import { shellWord } from './shell-word.ts';

const unit = fc.oneof(
  fc.constantFrom(...hostileTexts, ...'\'"\\!=:-%^1\n '.split('')),
  fc.string({ unit: 'binary-ascii', maxLength: 1 }),
  fc.string({ unit: 'binary', maxLength: 1 }),
);
const texts = fc.string({ unit, maxLength: 4 }).filter((text) => !text.includes('\0'));

test.for(shells)('%s reads any text as the same word', async (shell) => {
  const lines = [[...hostileTexts, '--a==ls', 'a=b:=ls'], ...fc.sample(fc.array(texts), 100)];
  const script = lines.map((words) => `show ${words.map(shellWord).join(' ')}`).join('\n');
  expect(await paste(shell, script, ['show'])).toEqual({ calls: lines.map((words) => ['show', ...words]), files: [] });
});

test('a word has only visible characters and spaces, unless the text ends with a line break', () => {
  const isVisible = (text: string): boolean => !/\p{C}|[^\S ]/u.test(shellWord(`${text}.`));
  fc.assert(fc.property(texts, isVisible));
});

test('ordinary words are not quoted', () => {
  const words = ['deployment/web', '--limits=cpu=1,memory=1Gi', 'system:node:a', '/var/lib/a-1.2'];
  expect(words.map(shellWord)).toEqual(words);
});
