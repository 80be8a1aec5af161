import { describe, expect, test } from 'vitest';
import { hostileTexts, paste, shells } from '@wherry/harness/shells';
import { runCisBenchmark } from '../../checks/cis/benchmark.ts';
import type { CisFacts } from '../../checks/cis/facts.ts';
import type { HostFacts } from '../../checks/facts/host-facts.ts';
import { evaluateHost } from '../../checks/host/evaluate-host.ts';
import { commandFor } from '../../host/paths.ts';
import { healthyHost } from '../../testing/healthy-host.ts';
import { printTable } from '../output.ts';
import { formatClusterStatus } from './status-text.ts';

const noObjects = {
  clusterRoles: [{ metadata: { name: 'view' }, rules: [{ verbs: ['get'], apiGroups: [''], resources: ['pods'] }] }],
  roles: [],
  clusterRoleBindings: [],
  roleBindings: [],
  pods: [],
  networkPolicies: [],
  tokenSecrets: [],
};
const noFiles = { definitions: new Map(), storeData: [], kubeconfigs: {}, pki: [], clientCa: [], kubeletConfig: [] };
const cisFacts: CisFacts = {
  daemons: [{ name: 'apiserver', flags: new Map() }],
  hostname: 'n1',
  files: noFiles,
  kubelet: undefined,
  storeHasOwnCa: true,
  auditPolicy: undefined,
  encryption: undefined,
  objects: noObjects,
};

function cisRemedy(id: string, facts: Partial<CisFacts>, home?: string): string {
  const result = runCisBenchmark({ ...cisFacts, ...facts }, home).find((one) => one.id === id);
  return result?.status === 'fail' ? result.remedy : '';
}

function hostRemedy(facts: Partial<HostFacts>): string {
  return evaluateHost({ ...healthyHost, ...facts }, 'worker').find(({ ok }) => !ok)?.remedy ?? '';
}

const binding = (name: string, namespace: string) => ({
  metadata: { name, namespace },
  roleRef: { apiGroup: '', kind: 'ClusterRole', name: 'view' },
  subjects: [{ kind: 'User', name: 'system:anonymous' }],
});
const withFile = (path: string) => ({ files: { ...noFiles, storeData: [{ path, mode: 0o777, uid: 1, gid: 1 }] } });

/** Each case returns a remedy with a text in it, and the calls that the remedy must make. */
const cases: Record<string, (text: string) => [remedy: string, ...calls: string[][]]> = {
  'the name of a binding': (text) => [
    cisRemedy('1.2.1', { objects: { ...noObjects, roleBindings: [binding(text, 'a'), binding('other', 'b')] } }),
    ['kubectl', 'delete', `rolebinding/${text}`, '-n', 'a'],
    ['kubectl', 'delete', 'rolebinding/other', '-n', 'b'],
  ],
  'the name of a role': (name) => [
    cisRemedy('5.1.3', {
      objects: { ...noObjects, roles: [{ metadata: { name, namespace: 'a' }, rules: [{ verbs: ['*'] }] }] },
    }),
    ['kubectl', 'edit', `role/${name}`, '-n', 'a'],
  ],
  'a file with a wrong mode': (text) => [cisRemedy('1.1.11', withFile(`/${text}`)), ['chmod', '700', `/${text}`]],
  'a file with a wrong owner': (text) => [
    cisRemedy('1.1.12', withFile(`/${text}`)),
    ['chown', 'root:root', `/${text}`],
  ],
  'the home of a setting': (home) => [
    cisRemedy('1.2.30', {}, home),
    ['wherry', 'settings', 'set', expect.any(String), `--home=${home}`],
  ],
  'the home of a restart': (home) => [commandFor({ home }, 'restart'), ['wherry', 'restart', `--home=${home}`]],
  'the host name': (name) => [
    // The test must not write to /etc/hosts.
    hostRemedy({ hostname: { name, addresses: [] } })
      .replaceAll('/etc/hosts', '/dev/null')
      .replace(/^.*?:/, 'show'),
    ['show', 'printf', '%s\\n', `127.0.1.1 ${name}`],
  ],
};

const printers: Record<string, (remedy: string, problem: string) => string> = {
  doctor: (remedy, problem) => {
    let text = '';
    printTable(
      { flags: { output: '' }, out: (more) => (text += more) },
      { columns: [], rows: [[problem, remedy]], json: {} },
    );
    return text;
  },
  status: (remedy, problem) => {
    const none = { items: [] };
    const checks = { items: [{ check: 'a', ok: false, fatal: false, problem, remedy }] };
    const parts = { services: none, apiservers: none, store: none, leaders: none, backups: none };
    return formatClusterStatus({ ...parts, at: new Date(), nodes: { items: undefined, problem }, checks });
  },
};

describe.for(shells)('in %s', (shell) => {
  test.for(Object.entries(cases))('%s stays text in the output of doctor and status', async ([, create]) => {
    const printed = Object.values(printers).flatMap((print) =>
      hostileTexts.map((text) => {
        const [remedy, ...calls] = create(text);
        return { output: print(`run: ${remedy}`, text), calls };
      }),
    );
    const script = printed.map(({ output }) => output.split('run: ')[1]).join('');
    const pasted = await paste(shell, script, ['kubectl', 'wherry', 'chmod', 'chown', 'ip', 'show']);
    expect(pasted).toEqual({ calls: printed.flatMap(({ calls }) => calls), files: [] });
    for (const { output } of printed) expect(output).not.toMatch(/(?!\n)\p{C}|^\s*touch/mu);
  });
});
