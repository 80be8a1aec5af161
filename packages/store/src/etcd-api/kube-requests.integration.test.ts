import { describe, test } from 'vitest';
import { startApi } from '../testing/etcd-api.ts';
import { kubeRequestCases } from '../testing/etcd-contract/index.ts';

describe('the requests of an upstream kube-apiserver', () => {
  for (const { name, run } of kubeRequestCases) {
    test(name, async () => {
      const { client } = await startApi();
      await run({ client, prefix: '/registry/' });
    });
  }
});
