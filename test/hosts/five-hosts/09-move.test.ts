import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import { allIsWell } from '../../harness/hosts/database.ts';

let cluster: Cluster;
beforeAll(async () => {
  cluster = await sharedCluster();
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

test('one of several control planes moves to a new address and back, with one command each time', async () => {
  const { first, controlPlanes } = cluster;
  const host = controlPlanes[2]!;
  for (const number of [103, 3]) {
    await host.changeAddress(number);
    expect((await host.wherry(['status'])).stdout).toMatch(/no longer an address of this host; run "wherry move"/);
    // A flag gave the address, so the host does not follow by itself.
    expect(await host.wherryOk(['maintain'])).toBe('');
    expect(await host.wherryOk(['move', `--node-ip=${host.address}`])).toContain(`to ${host.address}.`);
    expect(await first.wherryOk(['etcd', 'member', 'list'])).toContain(`https://${host.address}:2380`);
    await allIsWell([first, host]);
  }
});
