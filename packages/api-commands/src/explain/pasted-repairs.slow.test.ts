import type { KubeObject } from '@wherry/apimachinery';
import { diagnose, explainAccess, type Finding, type Snapshot } from '@wherry/diagnosis';
import { describe, expect, test } from 'vitest';
import { hostileTexts, paste, shells } from '@wherry/harness/shells';
import { formatFindings } from './format-findings.ts';

const namespace = 'shop';

function object(kind: string, name: string, fields: object, metadata: object = {}): KubeObject {
  const creationTimestamp = '2026-01-01T00:00:00Z';
  return { kind, metadata: { name, namespace, uid: name, creationTimestamp, ...metadata }, ...fields };
}

function snapshot(objects: KubeObject[], logs: Snapshot['logs'] = {}): Snapshot {
  const lists = ['Pod/', 'PersistentVolumeClaim/', 'Secret/', 'Role/'];
  return { nowMs: Date.parse('2026-01-02T00:00:00Z'), objects, lists, logs, unreadable: [] };
}

/** Diagnoses a Deployment with one pod. */
function diagnosePod(spec: object, status: object, more: KubeObject[] = [], log: string[] = []): Finding[] {
  const ownerReferences = [{ kind: 'Deployment', name: 'web', uid: 'web', controller: true }];
  const fields = { spec: { containers: [{ name: 'app' }], ...spec }, status: { phase: 'Pending', ...status } };
  const objects = [object('Deployment', 'web', { spec: {} }), object('Pod', 'p', fields, { ownerReferences }), ...more];
  return diagnose(snapshot(objects, { 'shop/p/app': log }));
}

function diagnoseContainer(state: object, log?: string[]): Finding[] {
  return diagnosePod({ nodeName: 'n' }, { containerStatuses: [{ name: 'app', restartCount: 1, state }] }, [], log);
}

function printedRepairs(findings: readonly Finding[]): string {
  const text = findings.map((finding) => formatFindings([finding], namespace, 120).split('\n  Repair:')[1]).join('');
  expect(text).not.toMatch(/(?!\n)\p{C}/u);
  return text;
}

/** Places where no validation limits a text. No object can have such a name, so the repair is to edit the reference. */
const references: Record<string, (text: string) => Finding[]> = {
  'the name of a claim': (claimName) =>
    diagnosePod({ volumes: [{ name: 'v', persistentVolumeClaim: { claimName } }] }, {}),
  'the name of a ConfigMap': (text) =>
    diagnoseContainer({ waiting: { reason: 'CreateContainerConfigError', message: `configmap "${text}" not found` } }),
  'the Secret of a registry': (name) => {
    const state = { waiting: { reason: 'ErrImagePull', message: 'unauthorized' } };
    return diagnosePod(
      { nodeName: 'n', imagePullSecrets: [{ name }] },
      { containerStatuses: [{ name: 'app', state }] },
    );
  },
  'the Secret of an Ingress': (secretName) =>
    diagnose(snapshot([object('Ingress', 'web', { spec: { tls: [{ secretName }] } })])),
  'the ServiceAccount in a message': (text) => {
    const conditions = [{ type: 'ReplicaFailure', message: `serviceaccount "${text}" not found` }];
    return diagnose(snapshot([object('ReplicaSet', 'web', { spec: {}, status: { conditions } })]));
  },
  'the user in a log': (text) =>
    diagnoseContainer({ terminated: { exitCode: 1 } }, [
      `User "${text}" cannot get resource "secrets" in API group ""`,
    ]),
  'the key of a taint': (key) => {
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    const node = object('Node', 'n', { spec: { taints: [{ key, effect: 'NoSchedule' }] }, status });
    return diagnosePod({}, { conditions: [{ type: 'PodScheduled', reason: 'Unschedulable' }] }, [node]);
  },
};

describe.for(shells)('in %s', (shell) => {
  test.for(Object.entries(references))('%s stays text', async ([, find]) => {
    const edit = ['kubectl', 'edit', expect.stringMatching(/^\w+\/web$/), '-n', namespace];
    const pasted = await paste(shell, printedRepairs(hostileTexts.flatMap((text) => find(text).slice(0, 1))), [
      'kubectl',
    ]);
    expect(pasted).toEqual({ calls: hostileTexts.map(() => edit), files: [] });
  });

  const question = { user: 'ann', verb: 'get', resource: 'pods', group: '', namespace };

  test('the name of a user arrives unchanged', async () => {
    const findings = hostileTexts.flatMap((user) => explainAccess(snapshot([]), { ...question, user }).findings);
    const { calls, files } = await paste(shell, printedRepairs(findings), ['kubectl']);
    const name = expect.stringMatching(/^\w[\w-]+$/);
    expect(calls.filter(([, , kind]) => kind !== 'role').map((call) => [call[3], call[5]])).toEqual(
      hostileTexts.map((user) => [name, `--user=${user}`]),
    );
    expect(files).toEqual([]);
  });

  test('the name of a binding arrives unchanged, and does not choose the path of a file', async () => {
    const fields = { subjects: [{ kind: 'User', name: 'ann' }], roleRef: { kind: 'Role', name: 'absent' } };
    const findings = [...hostileTexts, 'last\n'].flatMap(
      (name) => explainAccess(snapshot([object('RoleBinding', name, fields)]), question).findings,
    );
    const { calls, files } = await paste(shell, printedRepairs(findings), ['kubectl']);
    expect(calls.filter(([, verb]) => verb === 'get').map(([, , name]) => name)).toEqual([
      ...hostileTexts.map((name) => `rolebinding/${name}`),
      'NAME',
    ]);
    expect(files.filter((name) => !/^rolebinding-[\w.-]+\.yaml$/.test(name))).toEqual([]);
  });

  test('pasting the repair of a lost node or of a stuck pod changes nothing', async () => {
    const conditions = [{ type: 'Ready', status: 'Unknown' }];
    const objects = [
      object('Node', 'a', { status: { conditions } }),
      object('Node', 'b', { status: { conditions, volumesAttached: [{}] } }),
      object('Pod', 'p', { spec: { containers: [] } }, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
    ];
    const findings = diagnose(snapshot(objects));
    expect(findings).toHaveLength(3);
    expect(await paste(shell, printedRepairs(findings), ['kubectl'])).toEqual({ calls: [], files: [] });
  });
});
