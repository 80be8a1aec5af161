import { expect, test } from 'vitest';
import { booleanFlag, durationFlag, integerFlag, listFlag, mapFlag, stringFlag } from './flags.ts';
import { parseFlags } from './parse-flags.ts';

const program = { name: 'kube-test', description: 'tests', version: 'v1' };
const table = {
  kubeconfig: stringFlag('path'),
  leaderElect: booleanFlag('lead', true),
  securePort: integerFlag('port', 10259, { max: 65_535 }),
  leaseDuration: durationFlag('lease', 15_000),
  names: listFlag('names', ['x']),
  labels: mapFlag('labels'),
};
const parse = (argv: string[], file = '') => parseFlags(program, table, argv, () => file);

test('returns defaults and values from the command line', async () => {
  expect(await parse([])).toEqual({
    leaderElect: true,
    securePort: 10259,
    leaseDuration: 15_000,
    names: ['x'],
    labels: {},
    v: 0,
  });
  expect(
    await parse([
      '--leader-elect=false',
      '--secure-port',
      '1',
      '--lease-duration=1m0.5s',
      '--names=a,b',
      '--names',
      'c',
      '--labels=a=b',
      '-v',
      '4',
    ]),
  ).toEqual({
    leaderElect: false,
    securePort: 1,
    leaseDuration: 60_500,
    names: ['a', 'b', 'c'],
    labels: { a: 'b' },
    v: 4,
  });
  expect(await parse(['--leader-elect', '--kubeconfig=x'])).toMatchObject({ leaderElect: true, kubeconfig: 'x' });
});

test('a value of --default yields to the file and to the flag', async () => {
  const argv = ['--default=secure-port=1', '--default=labels=a=b', '--config=file'];
  expect(await parse(argv)).toMatchObject({ securePort: 1, labels: { a: 'b' } });
  expect(await parse(argv, 'securePort: 2')).toMatchObject({ securePort: 2 });
  expect(await parse(['--secure-port=3', ...argv])).toMatchObject({ securePort: 3 });
});

test('lets the daemon read a file with a kind, and still takes flags from the command line', async () => {
  const readConfiguration = (document: unknown, path: string) => {
    if ((document as { kind: string }).kind !== 'TestConfiguration') throw new Error('wrong kind');
    return { flags: { securePort: 7, leaderElect: false }, configuration: { document, path } };
  };
  const read = (argv: string[], file: string) => parseFlags({ ...program, readConfiguration }, table, argv, () => file);
  const values = await read(['--config=c', '--secure-port=8'], 'kind: TestConfiguration\nfoo: 1\n');
  expect(values).toMatchObject({ securePort: 8, leaderElect: false, leaseDuration: 15_000 });
  expect(values.configuration).toEqual({ document: { kind: 'TestConfiguration', foo: 1 }, path: 'c' });
  await expect(read(['--config=c'], 'kind: Other\n')).rejects.toThrow('config file "c": wrong kind');
  expect(await read(['--config=c'], 'securePort: 9\n')).toMatchObject({ securePort: 9, leaderElect: true });
});

test('reads all flags from the file, and the command line takes precedence', async () => {
  const file =
    'kubeconfig: /f\nleaderElect: false\nsecurePort: 7\nleaseDuration: 3s\nnames: [a]\nlabels: {a: b}\nv: 2\n';
  expect(await parse(['--config=c', '--secure-port=8'], file)).toEqual({
    config: 'c',
    kubeconfig: '/f',
    leaderElect: false,
    securePort: 8,
    leaseDuration: 3_000,
    names: ['a'],
    labels: { a: 'b' },
    v: 2,
  });
});

test('rejects invalid content of the file', async () => {
  await expect(parse(['--config=c'], 'leader-elect: true')).rejects.toThrow(
    'config file "c": unknown key "leader-elect"',
  );
  await expect(parse(['--config=c'], 'config: d')).rejects.toThrow('unknown key "config"');
  await expect(parse(['--config=c'], 'constructor: d')).rejects.toThrow('unknown key "constructor"');
  await expect(parse(['--config=c'], 'securePort: 65536')).rejects.toThrow(
    'securePort: must not be greater than 65535',
  );
  await expect(parse(['--config=c'], 'leaderElect: maybe')).rejects.toThrow('leaderElect: expected true or false');
  await expect(parse(['--config=c'], 'names: {a: b}')).rejects.toThrow('names: expected a list');
  await expect(parse(['--config=c'], '- a')).rejects.toThrow('expected a mapping');
  await expect(parse(['--config=c'], 'a: [')).rejects.toThrow('config file "c"');
});

test('separates keys and values of a map with the character of the flag', async () => {
  const thresholds = { thresholds: mapFlag('thresholds', {}, { separator: '<' }) };
  const parseThresholds = (argv: string[], file = '') => parseFlags(program, thresholds, argv, () => file);
  const expected = { thresholds: { memory: '1Gi', disk: '10%' } };
  expect(await parseThresholds(['--thresholds=memory<1Gi,disk<10%'])).toMatchObject(expected);
  expect(await parseThresholds(['--config=f'], 'thresholds: {memory: 1Gi, disk: 10%}')).toMatchObject(expected);
});

test('reports flags that contradict each other, wherever they are set', async () => {
  const checkFlags = ({ securePort }: { securePort: number }): void => {
    if (securePort === 80) throw new Error('port 80 is not secure');
  };
  const check = (argv: string[], file = '') => parseFlags({ ...program, checkFlags }, table, argv, () => file);
  await expect(check(['--secure-port=80'])).rejects.toThrow('port 80 is not secure');
  await expect(check(['--config=f'], 'securePort: 80')).rejects.toThrow('port 80 is not secure');
  await expect(check(['--config=f', '--secure-port=81'], 'securePort: 80')).resolves.toMatchObject({ securePort: 81 });
});
