import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe } from 'vitest';
import { ApiserverProcess, stopServer } from '../../../harness/control-plane/apiserver-process.ts';
import { UpstreamProcess } from '../../../harness/control-plane/upstream-process.ts';
import { condaProgram } from '../../../harness/programs.ts';
import { testSetUps, type Target } from '../test-set-ups.ts';
import { realTarget } from './cluster.ts';

const resources = new AsyncDisposableStack();

/** Starts upstream's apiserver, etcd, controller-manager and scheduler. */
async function startUpstream(): Promise<Target> {
  const folder = (process.env['WHERRY_UPSTREAM'] ??= dirname(condaProgram('kube-apiserver')));
  const files = resources.use(await ApiserverProcess.prepare());
  const { identity } = resources.use((await UpstreamProcess.startIfNamed(files))!);
  const kubeconfig = join(files.folder, 'kubeconfig');
  const cluster = { server: `https://127.0.0.1:${identity.port}`, 'certificate-authority-data': btoa(identity.ca) };
  const user = { 'client-certificate-data': btoa(identity.cert), 'client-key-data': btoa(identity.key) };
  const name = 'upstream';
  const entries = {
    clusters: [{ name, cluster }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  };
  writeFileSync(kubeconfig, JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...entries, 'current-context': name }));
  for (const program of ['kube-controller-manager', 'kube-scheduler']) {
    const child = spawn(
      join(folder, program),
      [`--kubeconfig=${kubeconfig}`, '--leader-elect=false', '--secure-port=0'],
      { stdio: 'ignore' },
    );
    resources.defer(() => stopServer(child));
  }
  return realTarget(kubeconfig);
}

describe("upstream's control plane", () => {
  afterAll(() => resources.disposeAsync());
  testSetUps(startUpstream, { hasNodes: false });
});
