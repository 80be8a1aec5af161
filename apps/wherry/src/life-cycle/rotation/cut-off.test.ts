import type { Pod } from '@wherry/api';
import { createCa } from '@wherry/pki';
import { expect, test } from 'vitest';
import { reportAnnotation } from '../../certs/rotation/host-progress.ts';
import { idOf, type Plan } from '../../certs/rotation/plan.ts';
import { stages } from '../../certs/rotation/stages.ts';
import { describeCutOff } from './cut-off.ts';

test("old pods that mount the apiserver's trust bundle must restart", async () => {
  const plan = { publicFiles: { 'ca.crt': (await createCa('new')).cert } } as unknown as Plan;
  const report = { id: idOf(plan), stage: stages.nodes, readySince: '2026-01-02T00:00:00Z' };
  const node = { metadata: { name: 'n1', annotations: { [reportAnnotation]: JSON.stringify(report) } }, spec: {} };
  const pod = (name: string, clusterTrustBundle: object) =>
    ({
      metadata: { namespace: 'a', name },
      spec: { nodeName: 'n1', volumes: [{ projected: { sources: [{ clusterTrustBundle }] } }] },
      status: { containerStatuses: [{ state: { running: { startedAt: '2026-01-01T00:00:00Z' } } }] },
    }) as unknown as Pod;
  const pods = [
    pod('by-signer', { signerName: 'kubernetes.io/kube-apiserver-serving' }),
    pod('by-name', { name: 'kubernetes.io:kube-apiserver-serving:1' }),
    pod('other', { signerName: 'example.com/a' }),
  ];
  expect(describeCutOff(plan, [node], pods)).toMatch(/lose the API:\n {2}a\/by-signer\n {2}a\/by-name\n$/);
});
