import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { oldAndNew } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';
import { readCorpus, type Manifest } from './corpus.ts';

/** Tests all verbs of stock kubectl on every kind that can be created, with upstream's output. */
let plane: ControlPlane;
beforeAll(async () => {
  plane = await startControlPlane();
});
afterAll(() => plane?.stop());

/** The first manifest of every kind in the corpus. Another test covers CustomResourceDefinitions. */
const kinds = new Map<string, Manifest>();
for (const manifest of readCorpus().flatMap(({ manifests }) => manifests)) {
  const { apiVersion, kind } = manifest;
  if (apiVersion.includes('corpus.example.com')) continue;
  if (!kinds.has(`${apiVersion} ${kind}`)) kinds.set(`${apiVersion} ${kind}`, manifest);
}
/** For kinds with an immutable selector or template, `replace` can only write the same object again. */
const strategicMergeAlone = ['--type=strategic', '-p', '{"metadata":{"annotations":{"strategic":"yes"}}}'];

test('the corpus contains all kinds that can be created', async () => {
  const { stdout } = await plane.kubectl(oldAndNew.at(-1)!.path, ['api-resources', '--verbs=create,get', '-o', 'name']);
  const served = new Set(stdout.trim().split('\n'));
  const { stdout: table } = await plane.kubectl(oldAndNew.at(-1)!.path, [
    'api-resources',
    '--verbs=create,get',
    '--no-headers',
  ]);
  const missing = table
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .map((cells) => `${cells.at(-3)} ${cells.at(-1)}`)
    .filter(
      (kind) =>
        !kinds.has(kind) && !['CustomResourceDefinition', 'APIService', 'IPAddress'].includes(kind.split(' ')[1]!),
    );
  expect(served.size).toBeGreaterThan(45);
  // The exception is the second API version of Event.
  expect(missing.filter((kind) => kind !== 'events.k8s.io/v1 Event')).toEqual([]);
});

// Outside the soak, corpus.test.ts covers each kind with the old kubectl.
describe.each(isSoak ? oldAndNew : oldAndNew.slice(1))('$name', ({ name: client, path }) => {
  test.each([...kinds.keys()])('%s', async (id) => {
    const { metadata, ...rest } = kinds.get(id)! as Manifest & { metadata: { namespace?: string } };
    const name = `every-${metadata.name}`;
    const text = JSON.stringify({ ...rest, metadata: { ...metadata, name } });
    const kubectl = async (args: string[], input = text): Promise<string> => {
      const { code, stdout, stderr } = await plane.kubectl(path, args, input);
      if (code !== 0) throw new Error(`${args.join(' ')}: exit code ${code}\n${stdout}${stderr}`);
      return stdout.trim();
    };
    const fails = async (args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await plane.kubectl(path, args, text);
      expect([args, code]).toEqual([args, 1]);
      return (stdout + withoutWarning(stderr)).trim();
    };
    const id3 = await kubectl(['create', '-f', '-', '-o', 'name']);
    const [type = ''] = id3.split('/');
    expect(id3).toBe(`${type}/${name}`);
    const plural = await pluralOf(path, type);
    expect(await fails(['create', '-f', '-'])).toBe(
      `Error from server (AlreadyExists): error when creating "STDIN": ${plural} "${name}" already exists`,
    );
    expect(await kubectl(['get', '-f', '-', '-o', 'name'])).toBe(id3);
    expect(await kubectl(['get', type, name, '--no-headers'])).not.toBe('');
    expect(await kubectl(['get', type, '-o', 'wide'])).toMatch(/^(NAME|LAST SEEN)/);
    expect(JSON.parse(await kubectl(['get', type, name, '-o', 'json']))).toMatchObject({ metadata: { name } });
    expect(await kubectl(['get', type, `--field-selector=metadata.name=${name}`, '-o', 'name'])).toBe(id3);
    const described = await plane.kubectl(path, ['describe', type, name]);
    // kubectl 1.20 describes some kinds with their beta version, which servers no longer have.
    const beta = client === 'kubectl 1.20' && described.stderr.includes('could not find the requested resource');
    if (!beta) expect([withoutWarning(described.stderr), described.stdout.includes(name)]).toEqual(['', true]);
    expect(await kubectl(['label', type, name, 'verb=label'])).toBe(`${id3} labeled`);
    expect(await kubectl(['get', type, '-l', 'verb=label', '-o', 'name'])).toBe(id3);
    expect(await kubectl(['annotate', type, name, 'verb=annotate'])).toBe(`${id3} annotated`);
    expect(await kubectl(['patch', type, name, '--type=merge', '-p', '{"metadata":{"labels":{"verb":null}}}'])).toBe(
      `${id3} patched`,
    );
    const jsonPatch = '[{"op":"add","path":"/metadata/labels","value":{"verb":"json"}}]';
    expect(await kubectl(['patch', type, name, '--type=json', '-p', jsonPatch])).toBe(`${id3} patched`);
    expect(await kubectl(['patch', type, name, ...strategicMergeAlone])).toBe(`${id3} patched`);
    expect(await kubectl(['patch', type, name, ...strategicMergeAlone])).toBe(`${id3} patched (no change)`);
    // A controller may write the status in between, so conflicts are retried.
    const replace = async () => kubectl(['replace', '-f', '-'], await kubectl(['get', type, name, '-o', 'json']));
    expect(await eventually('it is replaced', replace)).toBe(`${id3} replaced`);
    const watch = start(path, ['--kubeconfig', plane.kubeconfig, 'get', type, name, '-w', '-o', 'name']);
    await eventually('the watch shows it', () => watch.output().includes(id3));
    expect(await kubectl(['delete', type, name, '--dry-run=server', '--wait=false'])).toContain('server dry run');
    expect(await kubectl(['delete', type, name, '--grace-period=0', '--force', '--timeout=60s'])).toContain(
      `${type} "${name}" force deleted`,
    );
    watch.child.kill();
    await watch.exited;
    expect(await fails(['get', type, name])).toBe(`Error from server (NotFound): ${plural} "${name}" not found`);
    expect(await fails(['delete', type, name])).toBe(`Error from server (NotFound): ${plural} "${name}" not found`);
  });
});

/** Removes the warnings of the apiserver, which are about deprecated kinds and fields that Wherry does not implement. */
function withoutWarning(stderr: string): string {
  return stderr.replaceAll(/^Warning: .*\n/gm, '');
}

/** Returns the resource name in error messages: `configmaps` for `configmap`, `jobs.batch` for `job.batch`. */
async function pluralOf(path: string, type: string): Promise<string> {
  const { stdout } = await plane.kubectl(path, ['api-resources', '-o', 'name']);
  const [singular = '', ...group] = type.split('.');
  const suffix = group.length === 0 ? '' : `.${group.join('.')}`;
  const found = stdout
    .split('\n')
    .find(
      (name) =>
        name.endsWith(suffix) &&
        [`${singular}s`, `${singular}es`, singular, singular.replace(/y$/, 'ies')].some(
          (plural) => name === plural + suffix,
        ),
    );
  return found ?? type;
}
