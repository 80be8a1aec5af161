import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger } from '@wherry/daemon';
import type { RehearsalReport } from '@wherry/rehearsal/report';
import { expect } from 'vitest';
import { SimulatedNodes } from '../../../../apps/standalone/src/nodes/simulated-nodes.ts';
import { startControlPlane } from '../../../harness/control-plane/control-plane.ts';
import { kubectl, wherry } from '../../../harness/programs.ts';
import { ok, run } from '../../../harness/run.ts';
import { eventually } from '../../../harness/wait.ts';
import { nodeNames, type SimulatedTarget } from '../truth/simulated.ts';

export interface Upstream extends SimulatedTarget {
  /** Runs stock kubectl as an administrator. */
  kubectl(args: string[], input?: string): Promise<string>;
  /** Runs the command, by default as an administrator, and checks in the audit log that it has only read. */
  rehearse<Report = RehearsalReport>(args: string[], options?: { input?: string; user?: string }): Promise<Report>;
}

/** Only the command uses this group. */
const auditedGroup = 'rehearsers';
/** Longer than the command's own limit. */
const timeoutMs = 360_000;

/** Starts upstream's apiserver, controller-manager and scheduler with their default times, and three simulated nodes. */
export async function startUpstream(resources: AsyncDisposableStack): Promise<Upstream> {
  const folder = resources.use(await mkdtempDisposable(join(tmpdir(), 'wherry-rehearse-'))).path;
  const policy = join(folder, 'policy.json');
  const auditLog = join(folder, 'audit.log');
  const rules = [{ level: 'Metadata', userGroups: [auditedGroup] }];
  await writeFile(policy, JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules }));
  const upstreamApiserverFlags = [`--audit-policy-file=${policy}`, `--audit-log-path=${auditLog}`];
  const plane = await startControlPlane(
    { isUpstream: true, clusterCidr: '10.128.0.0/16', upstreamApiserverFlags },
    resources,
  );
  const { client } = plane;
  const env = { KUBECONFIG: await plane.kubeconfigFor('admin', ['system:masters']) };

  const times = { firstBackOffMs: 10_000, heartbeatMs: 10_000, leaseDurationSeconds: 40 };
  const nodes = new SimulatedNodes(
    client,
    { ...times, behaviour: undefined, isRealistic: true },
    createLogger('nodes'),
  );
  const stop = new AbortController();
  const running = nodes.run(stop.signal);
  resources.defer(() => {
    stop.abort();
    return running;
  });
  await nodes.add(nodeNames);
  await eventually('the controllers run', () => ok(kubectl, ['get', 'serviceaccount', 'default'], { env }));

  const rehearse: Upstream['rehearse'] = async (args, { input = '', user } = {}) => {
    const kubeconfig = await plane.kubeconfigFor(user ?? 'owner', [auditedGroup, ...(user ? [] : ['system:masters'])]);
    const earlier = await readVerbs(auditLog);
    const { stdout, stderr } = await run(wherry, ['rehearse', ...args, '-o', 'json'], {
      input,
      timeoutMs,
      env: { KUBECONFIG: kubeconfig },
    });
    expect(stdout, stderr).not.toBe('');
    const verbs = (await readVerbs(auditLog)).slice(earlier.length);
    expect.soft(new Set(verbs), 'the verbs in the audit log').toEqual(new Set(['get', 'list']));
    return JSON.parse(stdout) as never;
  };
  return {
    client,
    nodes,
    env,
    now: Date.now,
    rehearse,
    kubectl: (args, input = '') => ok(kubectl, args, { env, input }),
  };
}

async function readVerbs(auditLog: string): Promise<string[]> {
  const lines = (await readFile(auditLog, 'utf8')).split('\n').slice(0, -1);
  return lines.map((line) => (JSON.parse(line) as { verb: string }).verb);
}
