import { RestClient } from '@wherry/client';
import { holderOf } from '../../harness/hosts/api-address.ts';
import { makeCluster } from '../../harness/hosts/cluster.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { eventually } from '../../harness/wait.ts';
import { medianAndRange, type Table } from '../report.ts';

const rounds = 5;

/** Cuts the power of the control plane that has the announced address, and measures until the API answers there. */
export async function apiAddress(): Promise<Table> {
  await using hosts = await startHosts(3);
  const address = hosts.fabric.address(50);
  await using cluster = await makeCluster(hosts, 3, [`--control-plane-endpoint=${address}`, '--announce-endpoint']);
  const read = async (): Promise<void> => {
    await using client = new RestClient({ ...cluster.configFrom(0), servers: [`https://${address}:6443`] });
    await client.raw({ method: 'GET', path: '/api/v1/nodes', timeoutMs: 500 });
  };
  const times: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await eventually(() => cluster.first.wherryOk(['status']));
    const holder = await holderOf(address, hosts.all);
    await eventually(read);
    const startedMs = performance.now();
    // A host without power does not close its connections.
    await holder.cutOff();
    await holder.powerOff();
    await eventually(read);
    times.push(performance.now() - startedMs);
    await holder.reboot();
  }
  return {
    header: ['Announced address of three control planes', `time in ${rounds} turns`],
    rows: [['From a power cut until the API answers there', medianAndRange('ms', times)]],
  };
}
