import { expect, test } from 'vitest';
import { commandsOf, flagError, hasPlaceholder, innermostCall, namesOutsideAddress } from './command-line.ts';
import { callOf, exampleCommands } from './example-commands.ts';

test('the list has groups and their subcommands', () => {
  expect(exampleCommands.map(({ name }) => name)).toEqual(['down', 'status', 'node', 'node exec']);
});

test.for([
  ['sudo wherry a -f b', 'wherry a -f b'],
  ['wherry a > file', 'wherry a'],
  ['helm template chart | wherry a -f -', 'wherry a -f -'],
  ['ASSETS="$(wherry a)" go test ./...', 'wherry a'],
  ['wherry a \\\n  --b', 'wherry a --b'],
])('the example %j runs as %j', ([printed, line]) => {
  const examples = `# A comment about "wherry b"\n${printed}`;
  const [command] = commandsOf([{ name: 'a', summary: '', usage: '', flags: {}, examples }]);
  expect(command?.examples).toMatchObject([{ line }]);
});

test.for([
  'wherry',
  'sudo wherry',
  'sudo env "PATH=$PATH" npx --offline wherry',
  'KUBECONFIG=/tmp/a wherry',
  'sudo /opt/bin/node /opt/lib/wherry/dist/bin/wherry.cjs',
])('%s is a launcher', (launcher) => {
  expect(callOf(`${launcher} down --name 'a b'`)).toMatchObject({ launcher, name: 'down', args: ['--name', 'a b'] });
});

test('the innermost call is the one on the node', () => {
  const nameIn = (line: string) => innermostCall(callOf(line), exampleCommands).name;
  expect(nameIn('sudo wherry node exec dev-1 -- wherry down')).toBe('down');
  expect(nameIn('wherry node exec dev-1 -- docker ps')).toBe('node exec');
});

test('unknown flags and invalid values are errors', () => {
  expect(flagError(callOf('wherry down --name dev --context=a'))).toBeUndefined();
  expect(flagError(callOf('wherry down --nmae dev'))).toBe('unknown flag: --nmae');
  expect(flagError(callOf('wherry down --dry-run=maybe'))).toContain('maybe');
});

test.for(['192.0.2.10:6443', '--to=[2001:db8::1]:443', '--to=k8s.example.com', 'https://a', 'ssh host'])(
  '%s is outside',
  (word) => expect(namesOutsideAddress(`wherry a ${word}`)).toBe(true),
);

test.for(['10.244.0.0/16,fd00:10:244::/56', '127.0.0.1', 'web.tar.gz', 'apiserver.v=4', 'shop/web:1.2'])(
  '%s is not outside',
  (word) => expect(namesOutsideAddress(`wherry a ${word}`)).toBe(false),
);

test('words in capitals and dots are placeholders', () => {
  const words = ['NAME', '--name=NAME', 'a=...', '-A', 'dev'];
  expect(words.filter((word) => hasPlaceholder(callOf(`wherry down ${word}`)))).toEqual(words.slice(0, 3));
});
