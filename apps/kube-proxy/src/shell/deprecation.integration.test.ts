import { events } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { expect, onTestFinished, test } from 'vitest';
import { warnAboutIpvs } from './deprecation.ts';

test("kube-proxy's user can report on its node that IPVS is deprecated", async () => {
  const api = await startTestApiserver();
  onTestFinished(() => api.close());
  await using client = new RestClient(await api.configFor('system:kube-proxy'));
  warnAboutIpvs(client, 'node-1', { warn: () => undefined });
  await eventually(async () => {
    expect((await api.client.resource(events).list({ namespace: 'default' })).items).toMatchObject([
      { type: 'Warning', reason: 'IPVSDeprecation', involvedObject: { kind: 'Node', name: 'node-1' } },
    ]);
  });
});
