import { expect, test } from 'vitest';
import { callOf, refused, succeeded } from './example-commands.ts';
import {
  hintsIn,
  judgeArguments,
  judgeCreationAdvice,
  judgeFollowed,
  judgeLauncher,
  judgeOfferedFlags,
  judgeRemedies,
} from './hints.ts';

const hint = (line: string) => ({ line, isForElsewhere: false });

test.for<[string, string[]]>([
  ['error: wherry down needs root. Run: sudo wherry down --name dev', ['sudo wherry down --name dev']],
  ['Run: sudo env "PATH=$PATH" wherry down', ['sudo env "PATH=$PATH" wherry down']],
  ['run "sudo env "PATH=$PATH" wherry maintain" first', ['sudo env "PATH=$PATH" wherry maintain']],
  ['Found:\n  sudo wherry node exec a -- wherry status   # the node', ['sudo wherry node exec a -- wherry status']],
  ['error: no cluster; run "wherry up", or "wherry join" first', ['wherry up', 'wherry join']],
  ['error: no such node; "wherry node list" shows the nodes', ['wherry node list']],
  ["See 'wherry down --help' for usage.", ['wherry down --help']],
  ['error: wherry down needs root', []],
  ['error: only a cluster of "wherry init" can be joined', []],
  ['Do not run "wherry down".', []],
  ['Examples:\n  wherry down\n\nUsage:\n  wherry down [flags]', []],
])('the hints in %j are %j', ([output, lines]) => {
  expect(hintsIn(output)).toEqual(lines.map(hint));
});

test.for(['Run "wherry status" on a control plane.', 'run "wherry doctor" as root'])('%j is not typed', (output) => {
  expect(hintsIn(output)).toMatchObject([{ isForElsewhere: true }]);
});

test.for<[string, string, boolean]>([
  ['wherry down --name dev', 'Run: sudo wherry down', true],
  ['wherry down --dry-run', 'wherry down --dry-run needs root. Run: sudo wherry down', true],
  ['wherry down --name dev', 'Run: sudo wherry down --name=dev', false],
  ['wherry down --name dev', 'there is no cluster "dev". Run: wherry down --name test', false],
  ['wherry down --name dev', 'Run: wherry status', false],
  ['wherry down --name dev', "See 'wherry down --help' for usage.", false],
])('after %j, whether %j drops an argument is %s', ([line, output, isDropped]) => {
  const [found] = hintsIn(output);
  const rules = judgeArguments(callOf(line), callOf(found!.line), found!, output).map(({ rule }) => rule);
  expect(rules).toEqual(isDropped ? ['hint drops an argument'] : []);
});

test('the launcher of a hint must start', () => {
  const sudo = hint('sudo wherry down');
  expect(judgeLauncher(sudo, refused('sudo: wherry: command not found'))).toMatchObject([
    { rule: 'hint cannot be started' },
  ]);
  expect(judgeLauncher(sudo, succeeded())).toEqual([]);
});

test.for<[string, string[]]>([
  ['error: nothing answers on the port 2', ['hint leads back']],
  ['error: wherry maintain needs root. Run: sudo wherry maintain', ['hint lacks sudo']],
  ['error: unknown flag: --all', ['hint cannot be started']],
  ['error: this host has no cluster', []],
])('a hint that ends with %j breaks %j', ([message, rules]) => {
  const original = refused('error: nothing answers on the port 1');
  expect(judgeFollowed(hint('wherry maintain'), original, refused(message)).map(({ rule }) => rule)).toEqual(rules);
});

test('a remedy must change the error', () => {
  const judge = (again: string) => judgeRemedies([hint('wherry maintain')], refused('error: a'), refused(again));
  expect(judge('error: a')).toMatchObject([{ rule: 'hint leads back' }]);
  expect(judge('error: b')).toEqual([]);
});

test('a refusal offers only flags of its command', () => {
  const offer = refused("error: examples include:\n   '--filename=a.json'\n   --name=dev");
  expect(judgeOfferedFlags(callOf('wherry down'), offer)).toMatchObject([
    { evidence: 'the command has no flag --filename' },
  ]);
});

test('the advice to create a cluster mentions the named cluster that exists', () => {
  expect(judgeCreationAdvice('dev', refused('error: no cluster; run "wherry up"'))).toHaveLength(1);
  expect(judgeCreationAdvice('dev', refused('error: only "dev" exists; run "wherry up"'))).toEqual([]);
});
