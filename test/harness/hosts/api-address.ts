import { until } from '../wait.ts';
import type { Host } from './host.ts';

/** Waits until exactly one of the hosts has an announced address, and returns that host. */
export async function holderOf(address: string, hosts: readonly Host[]): Promise<Host> {
  const find = async (): Promise<Host[]> => {
    const shown = await Promise.all(hosts.map((host) => host.ok(['ip', 'address', 'show', 'to', address])));
    return hosts.filter((_, index) => shown[index] !== '');
  };
  return (await until(find, (found) => found.length === 1))[0]!;
}
