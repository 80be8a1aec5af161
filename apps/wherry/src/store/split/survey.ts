import type { Endpoints } from '@wherry/api';
import type { StoreIdentity } from '@wherry/apimachinery';
import { readStoreIdentity, RestClient, type ServerReader } from '@wherry/client';
import { clusterService, maintenanceService } from '@wherry/store/etcd-proto';
import { httpsUrl, storeClientPort } from '../../config/host.ts';
import { EtcdClient, formatMemberId } from '../etcd-client.ts';
import { addressOf, endpointAddresses, serverAt } from './known-servers.ts';
import type { SurveyAccess } from './survey-access.ts';

const maxServers = 256;
export const loopbackNames = ['localhost', '127.0.0.1', '::1'];

/** A control plane that runs. The id of its store is unknown if only an apiserver of an older version has answered. */
export type RunningPlane = Omit<StoreIdentity, 'id' | 'ageMs'> & { readonly id: string | undefined };

export interface Survey {
  /** The URLs that were tried. */
  servers: string[];
  running: RunningPlane[];
  /** The addresses that have refused the connection. Their hosts are reachable, and serve no API. */
  stopped: string[];
}

/** Looks for control planes of this cluster at the given URLs, and then at the members that those report. */
export async function surveyStores(access: SurveyAccess, known: readonly string[], timeoutMs: number): Promise<Survey> {
  const servers = new Set<string>();
  const running = new Map<string, RunningPlane>();
  const stopped: string[] = [];
  const visit = async (server: string): Promise<void> => {
    if (!URL.canParse(server) || servers.has(server) || servers.size >= maxServers) return;
    // Another cluster of this machine may listen there, but never another host.
    if (loopbackNames.includes(addressOf(server))) return;
    servers.add(server);
    // A load balancer offers only the API, and a member that starts without a leader only the store.
    const [api, store] = await Promise.allSettled([
      askApiserver(access, server, timeoutMs),
      askMember(access, addressOf(server), timeoutMs),
    ]);
    if (api.status === 'rejected' && (api.reason as { code?: string }).code === 'ECONNREFUSED')
      stopped.push(addressOf(server));
    const found = [api, store].flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    for (const plane of found) if (running.get(plane.address)?.id === undefined) running.set(plane.address, plane);
    await Promise.all(found.flatMap(({ members }) => members.map(({ address }) => visit(serverAt(address)))));
  };
  await Promise.all(known.map(visit));
  return {
    servers: [...servers],
    running: [...running.values()].sort((a, b) => a.address.localeCompare(b.address)),
    stopped: stopped.filter((address) => !running.has(address)),
  };
}

async function askApiserver({ api }: SurveyAccess, server: string, timeoutMs: number): Promise<RunningPlane[]> {
  if (api === undefined) return [];
  await using client = new RestClient({ ...api, servers: [server] });
  const get: ServerReader = (path, query) => client.request({ method: 'GET', path, query, timeoutMs });
  const store = await readStoreIdentity(get);
  if (store !== undefined) return [store];
  // This read succeeds only if the store has a leader.
  const addresses = endpointAddresses(await get<Endpoints>('/api/v1/namespaces/default/endpoints/kubernetes'));
  const members = addresses.map((address) => ({ name: '', address }));
  return addresses.map((address) => ({ id: undefined, hasLeader: true, address, members }));
}

async function askMember({ store }: SurveyAccess, address: string, timeoutMs: number): Promise<RunningPlane[]> {
  if (store === undefined) return [];
  const endpoint = httpsUrl(address, storeClientPort);
  using etcd = new EtcdClient({ ...store, endpoints: [endpoint], 'command-timeout': timeoutMs });
  const { header, leader } = await etcd.call(maintenanceService.status, {}, endpoint);
  const { members } = await etcd.call(clusterService.memberList, { linearizable: false }, endpoint);
  const own = members.find(({ id }) => id === header?.memberId);
  return [
    {
      id: formatMemberId(header?.clusterId ?? 0),
      hasLeader: leader !== 0,
      address: addressOf(own?.peerUrls[0] ?? endpoint),
      members: members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => ({ name, address: addressOf(url) }))),
    },
  ];
}
