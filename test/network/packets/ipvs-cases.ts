import { joinHostPort } from '@wherry/basics';
import { expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { at, type PacketCluster, targetPorts } from './cluster.ts';

/** The cases restart the first node's kube-proxy with other flags, so they come last. */
export function ipvsCases(cluster: PacketCluster): void {
  const run = (command: string): string => cluster.machines.get('node1').run(...command.split(' '));
  const restart = async (flag: string): Promise<void> => {
    await cluster.proxies.get('node1')?.kill('SIGTERM');
    cluster.startInMode('node1', flag);
    await cluster.settle();
  };

  test('with rr, give connections to the endpoints in turn', async () => {
    const { spec } = await cluster.addService({ endpoints: ['pod11', 'pod21', 'pod22'] });
    const servers: string[] = [];
    for (let count = 0; count < 6; count++) servers.push(await cluster.traffic.send(at(spec.clusterIP)('pod12')));
    expect(new Set(servers).size).toBe(3);
    expect(servers.slice(3)).toEqual(servers.slice(0, 3));
  });

  test('with lc, give connections to the endpoint that has the fewest', async () => {
    await restart('--ipvs-scheduler=lc');
    const service = await cluster.addService({ endpoints: [] });
    const talk = (name: string) => cluster.machines.get('pod12').talk(name, service.spec.clusterIP ?? '', 80);
    await cluster.setEndpoints(service, ['pod11'], targetPorts.lasting);
    for (const name of ['a', 'b', 'c']) await talk(name);
    await cluster.setEndpoints(service, ['pod11', 'pod21'], targetPorts.lasting);
    expect([await talk('d'), await talk('e'), await talk('f')]).toEqual(['pod21', 'pod21', 'pod21']);
  });

  test('with sh, give a client one endpoint, and another while that one ends', async () => {
    await restart('--ipvs-scheduler=sh');
    const service = await cluster.addService({ endpoints: ['pod11', 'pod21'] });
    const servers = () => cluster.traffic.servers(at(service.spec.clusterIP)('pod12'));
    const chosen = await servers();
    expect(chosen).toHaveLength(1);
    const other = chosen[0] === 'pod11' ? 'pod21' : 'pod11';
    await cluster.setEndpoints(service, [other]);
    expect(await servers()).toEqual([other]);
  });

  test('come back after another program has removed them', async () => {
    const { spec } = await cluster.addService({ endpoints: ['pod11'] });
    run('ipvsadm --clear');
    await cluster.reach(at(spec.clusterIP)('pod12'), 'pod11');
  });

  test('go with a change of the mode, except those of other programs', async () => {
    const foreign = joinHostPort(cluster.plan.lan(1), 7000);
    run(`ipvsadm --add-service --tcp-service ${foreign} --scheduler rr`);
    await restart('--proxy-mode=nftables');
    await eventually(() => {
      expect(run('ipvsadm --save --numeric')).toBe(`-A -t ${foreign} -s rr\n`);
      expect(run('ip route show table all proto 202')).toBe('');
      expect(run(cluster.plan.family === 4 ? 'iptables-save' : 'ip6tables-save')).not.toContain('KUBE-');
    });
    await restart('--proxy-mode=ipvs');
    await eventually(() => expect(run('nft list tables')).not.toContain('kube-proxy'));
    await cluster.settle();
  });
}
