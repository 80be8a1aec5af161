import { globSync, readFileSync } from 'node:fs';
import { loadKubeconfig } from '@wherry/client';
import { parseFlags } from '@wherry/daemon';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseEncryptionConfiguration } from '../../../apps/apiserver/src/storage/encryption/configuration.ts';
import {
  parseClusterConfiguration,
  parseConfiguration,
  parseHostsConfiguration,
} from '../../../apps/wherry/src/config/configuration-file.ts';
import { blockWith, parsePage } from '../../harness/pages/markdown.ts';
import { firstHereDocument } from '../shell-syntax.ts';
import { daemons } from './daemons.ts';
import { describeReleased, isFirstVersion, ReleasedFiles } from './released-files.ts';

describeReleased('configuration files written for a released version', (commit) => {
  let documents: ReleasedFiles;
  let sources: ReleasedFiles;
  beforeAll(() => {
    documents = ReleasedFiles.ofUser(commit);
    sources = ReleasedFiles.sources(commit);
  });
  afterAll(() => [documents, sources].forEach((files) => files[Symbol.dispose]()));

  const shown = (page: string, text: string): string =>
    blockWith(parsePage(readFileSync(documents.path(page), 'utf8')), text);

  test.each(['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const)(
    '%s reads the file that docker-compose.yml gives it',
    async (name) => {
      const path = documents.path(`deploy/docker/config/${name}.yaml`);
      const program = { name, description: '', version: '' };
      const values = await parseFlags(program, daemons[name].present, [`--config=${path}`]);
      const { etcdInitialCluster, ...given } = parse(readFileSync(path, 'utf8')) as Record<string, unknown>;
      expect(Object.keys(values)).toEqual(expect.arrayContaining(Object.keys(given)));
      if (name === 'apiserver') expect(values).toMatchObject({ etcdInitialCluster });
    },
  );

  test('the apiserver reads the EncryptionConfiguration of the documents', () => {
    const key = Buffer.alloc(32, 1).toString('base64');
    const text = fileIn(shown('docs/encryption-at-rest.md', 'EncryptionConfiguration')).replace(/BASE64|\$\(.*\)/, key);
    expect(parseEncryptionConfiguration(text)).toHaveLength(1);
  });

  test('clients find all servers in the kubeconfig of the documents', () => {
    const name = 'wherry';
    const rest = { users: [{ name, user: {} }], contexts: [{ name, context: { cluster: name, user: name } }] };
    const cluster = shown('docs/high-availability.md', 'wherry.io/servers');
    const text = `${cluster}\n${stringify({ ...rest, 'current-context': name })}`;
    const { config } = loadKubeconfig({ path: documents.write('kubeconfig', text) });
    expect(config.servers).toEqual([6443, 6444, 6445].map((port) => `https://127.0.0.1:${port}`));
  });

  // The documents of the first version show no such file.
  test.skipIf(isFirstVersion(commit))('wherry reads the files for --config of the documents', () => {
    const texts = globSync('docs/*.md', { cwd: documents.folder })
      .flatMap((page) => parsePage(readFileSync(documents.path(page), 'utf8')).blocks)
      .filter(({ text }) => text.includes('apiVersion: wherry.io/v1'))
      .map(({ text }) => fileIn(text));
    expect(texts.length).toBeGreaterThan(0);
    for (const text of texts) {
      const read = text.includes('kind: HostList') ? parseHostsConfiguration : parseConfiguration;
      expect(read(text, 'file').cluster, text).toBeDefined();
    }
  });

  test('the configuration that `wherry init` stored in the cluster is read', async () => {
    // The file has moved between the versions.
    const module = globSync('apps/wherry/src/*/cluster-configuration.ts', { cwd: sources.folder })[0]!;
    const configuration = (await sources.load<() => unknown>(module, 'defaultClusterConfiguration'))();
    expect(parseClusterConfiguration(stringify(configuration))).toMatchObject(configuration as object);
  });
});

/** Returns the file that a block writes with a here document, or the block itself if it shows a file. */
function fileIn(block: string): string {
  return firstHereDocument(block) ?? block;
}
