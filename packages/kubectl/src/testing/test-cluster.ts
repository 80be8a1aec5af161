import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { runProgram } from '@wherry/command-line/program';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { kubectlCommands } from '../command-list.ts';

export interface Run {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface TestCluster {
  readonly apiserver: TestApiserver;
  /** Temporary folder that contains the kubeconfig. */
  readonly directory: string;
  /** Runs a command line in this process. */
  wherry(
    line: string | readonly string[],
    options?: { stdin?: string; signal?: AbortSignal; env?: Record<string, string>; onOutput?: (text: string) => void },
  ): Promise<Run>;
  /** Creates the objects of a manifest. Throws an error if the server rejects them. */
  create(manifest: string): Promise<void>;
  close(): Promise<void>;
}

export async function startTestCluster(): Promise<TestCluster> {
  const apiserver = await startTestApiserver();
  const directory = mkdtempSync(join(tmpdir(), 'wherry-cli-'));
  const kubeconfig = join(directory, 'config');
  writeFileSync(kubeconfig, kubeconfigOf(apiserver));
  const env = { PATH: process.env['PATH'] ?? '', HOME: directory, KUBECONFIG: kubeconfig };

  const cluster: TestCluster = {
    apiserver,
    directory,
    async wherry(line, options = {}) {
      const out = collector(options.onOutput);
      const err = collector();
      const code = await runProgram(wordsOf(line), kubectlCommands, {
        stdin: Readable.from(options.stdin === undefined ? [] : [Buffer.from(options.stdin)]),
        stdout: out.stream,
        stderr: err.stream,
        env: { ...env, ...options.env },
        cwd: directory,
        signal: options.signal ?? new AbortController().signal,
        now: () => new Date(),
      });
      return { code, out: out.text(), err: err.text() };
    },
    async create(manifest) {
      const run = await cluster.wherry('create -f -', { stdin: manifest });
      if (run.code !== 0) throw new Error(run.err);
    },
    async close() {
      await apiserver.close();
      rmSync(directory, { recursive: true });
    },
  };
  return cluster;
}

/** Splits a command line at spaces outside of single quotes. */
function wordsOf(line: string | readonly string[]): string[] {
  if (typeof line !== 'string') return [...line];
  return [...line.matchAll(/(?:[^\s']+|'[^']*')+/g)].map(([word]) => word.replaceAll("'", ''));
}

function collector(onOutput?: (text: string) => void): { stream: Writable; text: () => string } {
  const chunks: Buffer[] = [];
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      chunks.push(Buffer.from(chunk));
      onOutput?.(chunk.toString());
      done();
    },
  });
  return { stream, text: () => Buffer.concat(chunks).toString('utf8') };
}

function kubeconfigOf({ config }: TestApiserver): string {
  const base64 = (text: string | undefined): string => Buffer.from(text ?? '').toString('base64');
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [
      { name: 'test', cluster: { server: config.servers[0], 'certificate-authority-data': base64(config.ca) } },
    ],
    users: [
      { name: 'test', user: { 'client-certificate-data': base64(config.cert), 'client-key-data': base64(config.key) } },
    ],
  });
}
