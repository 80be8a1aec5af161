import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { oldAndNew } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';
import { listOf, readCorpus, type CorpusFile, type Manifest } from './corpus.ts';

/**
 * Creates, changes and deletes objects like those in the Kubernetes documentation, with an old and a new stock kubectl.
 */
let plane: ControlPlane;
beforeAll(async () => {
  plane = await startControlPlane();
});
afterAll(() => plane?.stop());

const corpus = readCorpus();

test('the corpus has the expected size', () => {
  expect(corpus.flatMap(({ definitions, manifests }) => [...definitions, ...manifests]).length).toBeGreaterThanOrEqual(
    150,
  );
});

describe.each(oldAndNew)('$name', ({ name: client, path }) => {
  test.each(corpus)('$name', (file) => walk(client, path, file));
});

/**
 * Whether kubectl sends the manifest with every client-side apply, because it cannot detect that nothing has changed.
 * This is so with upstream's apiserver too.
 */
function alwaysSent(manifest: Manifest): boolean {
  const text = JSON.stringify(manifest);
  // stringData cannot be read back. The defaults of claims are in a list without keys. The selector of a
  // PodDisruptionBudget is merged with the strategy `replace`.
  if ('stringData' in manifest || manifest.kind === 'PodDisruptionBudget') return true;
  // As in upstream, the server omits zero values such as `readOnly: false`.
  return text.includes('"volumeClaimTemplates"') || /":(?:false|0|"")[,}]/.test(text);
}

/** Kinds without a type in the old kubectl. It merges their lists without merge keys, so defaults look like changes. */
const tooNewFor20 =
  /^(batch\/v1 CronJob|policy\/v1|autoscaling\/v2|discovery|flowcontrol|admissionregistration\S* \w*Policy)/;

/** Moves an Event to the namespace of its object. */
function settled(manifest: Manifest, namespace: string): Manifest {
  if (manifest.kind !== 'Event') return manifest;
  const { involvedObject, ...rest } = manifest as Manifest & { involvedObject: object };
  return { ...rest, involvedObject: { ...involvedObject, namespace } } as Manifest;
}

async function walk(client: string, path: string, file: CorpusFile): Promise<void> {
  const namespace = `corpus-${client.replaceAll(/[^a-z0-9]/g, '-')}-${file.name}`.slice(0, 63);
  const said: string[] = [];
  const kubectl = async (args: string[], input: string): Promise<string[]> => {
    const { code, stdout, stderr } = await plane.kubectl(path, ['-n', namespace, ...args, '-f', '-'], input);
    if (code !== 0) said.push(`${args.join(' ')}: exit code ${code}\n${stdout}${stderr}`);
    return stdout.trim().split('\n');
  };
  expect((await plane.kubectl(path, ['create', 'namespace', namespace])).stderr).toBe('');
  if (file.definitions.length > 0) {
    await kubectl(['apply'], listOf(file.definitions));
    await kubectl(['wait', '--for=condition=Established', '--timeout=30s'], listOf(file.definitions));
  }
  const text = listOf(file.manifests.map((manifest) => settled(manifest, namespace)));
  const expected = (manifest: Manifest, word: string): string[] => {
    if (word !== 'unchanged') return [word];
    return alwaysSent(manifest) ||
      (client === 'kubectl 1.20' && tooNewFor20.test(`${manifest.apiVersion} ${manifest.kind}`))
      ? ['unchanged', 'configured']
      : ['unchanged'];
  };
  const versions = async (): Promise<string[]> => kubectl(['get', '-o', versionPath], text);
  const steps: [string, string[]][] = [];
  const step = (what: string, lines: string[], word: string): void => {
    const found = lines.map((line) => line.replace(/^.* /, ''));
    const right = file.manifests.every((manifest, index) => expected(manifest, word).includes(found[index] ?? ''));
    if (!right || found.length !== file.manifests.length) steps.push([what, lines]);
  };
  step('the first apply', await kubectl(['apply'], text), 'created');
  step('the second apply', await kubectl(['apply'], text), 'unchanged');
  expect(await kubectl(['diff'], text)).toEqual(['']);
  // Defaults in an atomic map, and numbers that are stored as quantities, conflict with an earlier client-side apply.
  // This is so in upstream too.
  const force = ['apply', '--server-side', '--force-conflicts'];
  step('server-side apply', await kubectl(force, text), 'serverside-applied');
  // The apiserver writes the status of new policies and FlowSchemas, which changes their resourceVersion.
  await eventually(async () => (await kubectl(['get', '-o', statusPath], text)).every(isReported));
  const before = await versions();
  step('server-side apply again', await kubectl(['apply', '--server-side'], text), 'serverside-applied');
  expect(await versions()).toEqual(before);
  expect(await kubectl(['diff', '--server-side'], text)).toEqual(['']);
  step('label', await kubectl(['label', 'corpus=yes'], text), 'labeled');
  step(
    'patch',
    await kubectl(['patch', '--type=merge', '-p', '{"metadata":{"annotations":{"a":"b"}}}'], text),
    'patched',
  );
  // Server-side apply writes the annotation of client-side apply in a different form, so kubectl may update it once.
  await kubectl(['apply'], text);
  step('the last apply', await kubectl(['apply'], text), 'unchanged');
  await kubectl(['delete', '--grace-period=0', '--force', '--timeout=60s'], text);
  expect(await kubectl(['get', '--ignore-not-found', '-o', 'name'], text)).toEqual(['']);
  if (file.definitions.length > 0) await kubectl(['delete', '--timeout=60s'], listOf(file.definitions));
  await plane.kubectl(path, ['delete', 'namespace', namespace, '--wait=false']);
  expect(said).toEqual([]);
  expect(steps).toEqual([]);
}

/**
 * Prints a line WANTED=FOUND for each object whose status the apiserver writes: the generation of a policy, or the
 * condition Dangling of a FlowSchema, which is False once its priority level has been found.
 */
const statusPath =
  'jsonpath={range .items[?(@.kind=="ValidatingAdmissionPolicy")]}{.metadata.generation}{"="}{.status.observedGeneration}{"\\n"}{end}' +
  '{range .items[?(@.kind=="FlowSchema")]}{"False="}{.status.conditions[*].status}{"\\n"}{end}';

function isReported(line: string): boolean {
  const [wanted, found] = line.split('=');
  return wanted === '' || wanted === found;
}

const versionPath = 'jsonpath={range .items[*]}{.metadata.name}{" "}{.metadata.resourceVersion}{"\\n"}{end}';
