// The blocks that need no real node.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { startCluster } from '@wherry/standalone';
import { expect, onTestFinished, test } from 'vitest';
import { exampleLesson } from '../../harness/example-lesson.ts';
import { PageShell, type Reader } from '../../harness/pages/shell.ts';
import { checkoutRoot, condaProgram } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { Story } from './story.ts';
import { answering, newFolder, newReader, type, withVariables } from './typing.ts';

const story = new Story('no-cluster');
const here = newReader();
let installed: Promise<Reader> | undefined;

test.for(['README.md', 'CONTRIBUTING.md', 'docs/envtest.md', 'docs/install.md', 'docs/playground.md'])(
  '%s works in the checkout',
  (page) => story.follow(page, here),
);

test('docs/lessons.md works with the lesson that it shows', async () => {
  const cwd = newFolder();
  writeFileSync(join(cwd, 'scale.md'), exampleLesson);
  await story.follow('docs/lessons.md', { ...here, cwd });
});

test('docs/play.md starts a cluster in a project with the npm package', async () => {
  const clone = await (installed ??= installedClone());
  // The package needs Node 24 on the PATH.
  const PATH = `${dirname(process.execPath)}:${here.environment['PATH']}`;
  const project = withVariables({ ...here, cwd: newFolder() }, { PATH });
  // npm would download the package's only dependency.
  await type(
    project,
    `mkdir -p node_modules/.bin node_modules/wherry
    tar -xf ${clone.cwd}/"$(cd ${clone.cwd} && npm pack --silent --ignore-scripts=false)" -C node_modules/wherry --strip-components=1
    ln -s ../wherry/dist/bin/wherry.cjs node_modules/.bin/wherry
    ln -s ${checkoutRoot}node_modules/classic-level node_modules`,
  );
  await story.follow('docs/play.md', project, { block: 'wherry play' });
});

test('docs/play.md stops parts of a running cluster', async () => {
  await story.follow('docs/play.md', await play(), { block: 'wherry simulate' });
});

test('docs/simulated-programs.md reaches nginx from a pod, and through an Ingress', async () => {
  const page = 'docs/simulated-programs.md';
  const reader = await play();
  // A person is slower than the controllers.
  const webAnswers = `kubectl rollout status deployment/web\nkubectl run client`;
  const atPrompt = answering(reader, 'try pressing enter', '\nwget -qO- web | grep h1\nexit');
  await story.follow(page, atPrompt, { block: 'run client', values: { 'kubectl run client': webAnswers } });
  await story.follow(page, reader, { block: 'ingress' });
  await eventually(() => type(reader, `curl -sf -H 'Host: shop.example.com' 127.0.0.1:8880 | grep nginx`));
});

test('docs/stock-clients.md runs the Python programs', async () => {
  await story.follow('docs/stock-clients.md', await play());
});

test('docs/rehearse.md rehearses a chart', async () => {
  await using cluster = await startCluster({ lifelike: true });
  const reader = withVariables({ ...here, cwd: newFolder() }, { KUBECONFIG: await cluster.writeKubeconfig() });
  const helm = condaProgram('helm');
  await type(reader, `${helm} create chart; rm -r chart/templates/tests; kubectl create namespace shop`);
  await story.follow('docs/rehearse.md', reader, { block: 'helm', values: { 'helm ': `${helm} ` } });
});

test('docs/rehearse.md checks a cluster with the objects of k3s', async () => {
  await using cluster = await startCluster();
  await cluster.apply(join(checkoutRoot, 'test/cluster/rehearse/k3s-lab.yaml'));
  const cwd = newFolder();
  await cluster.writeKubeconfig(join(cwd, 'k3s.yaml'));
  await story.follow('docs/rehearse.md', { ...here, cwd }, { block: 'migration' });
});

test('docs/first-week.md builds a tarball in a clone', async () => {
  const clone = await (installed ??= installedClone());
  await story.follow('docs/first-week.md', clone);
  expect(globSync(`${process.env['HOME']}/cluster/*.tar.gz`)).toHaveLength(1);
});

test('docs/publishing.md pushes the tags to a repository beside the clone', async () => {
  const page = 'docs/publishing.md';
  const clone = await cloneCheckout();
  await type(clone, 'for minor in 2 3 4 5; do git tag -a v0.$minor.0 -m Wherry; done');
  await story.follow(page, clone, { block: 'COMMIT', values: { COMMIT: 'HEAD' } });
  const { version } = JSON.parse(readFileSync(join(clone.cwd, 'package.json'), 'utf8')) as { version: string };
  writeFileSync(join(clone.cwd, 'CHANGELOG.md'), `## ${version} (2027-01-01)\n\nNotes\n`);
  await story.follow(page, clone, { block: 'release-notes' });
  expect(await type(clone, 'git ls-remote --tags origin')).toContain(`v${version}`);
});

test('no block was left out', () => expect(story.leftOut()).toEqual([]));

/** Starts `wherry play` until the test ends. Returns a reader who has typed the line that it prints. */
async function play(): Promise<Reader> {
  const shell = new PageShell(newFolder(), here);
  const terminal = shell.start('wherry play');
  onTestFinished(async () => {
    await terminal.interrupt(60_000);
    shell.end();
  });
  const KUBECONFIG = await eventually(() => /export KUBECONFIG=(\S+)/.exec(terminal.printed)?.[1] ?? false);
  return withVariables(here, { KUBECONFIG });
}

/** The dependencies are copied, because `scripts/install` needs the registry. */
async function installedClone(): Promise<Reader> {
  const clone = await cloneCheckout();
  const folders = globSync(['node_modules', '{apps,packages}/*/node_modules'], { cwd: checkoutRoot });
  await type(here, `cp -a --parents ${folders.join(' ')} ${clone.cwd}`);
  return clone;
}

/** Returns a reader in a clone with the files of the checkout. Its origin is a new repository in the sandbox. */
async function cloneCheckout(): Promise<Reader> {
  const folder = newFolder();
  const cwd = join(folder, 'clone');
  await type(
    here,
    `git init -q --bare ${folder}/origin
    git init -q --initial-branch=main ${cwd}
    git ls-files -z | tar -c --null --ignore-failed-read -T - | tar -x -C ${cwd}
    cd ${cwd}
    git config user.name Reader
    git config user.email reader@example.com
    git add .
    git commit -qm Wherry
    git remote add origin ${folder}/origin
    git push -qu origin main`,
  );
  return { ...here, cwd };
}
