import { kvService } from '@wherry/store/etcd-proto';
import { type Host, httpsUrl, storeClientPort } from '../../config/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { EtcdClient, StoreUnavailableError } from '../etcd-client.ts';
import { serverAt, serversOfHost } from './known-servers.ts';
import { accessOfHost } from './survey-access.ts';
import { type Survey, surveyStores } from './survey.ts';

/** A cluster cannot know the address of a new host that has restored its backup. So that host writes its URL here. */
const noticeKey = '/wherry/other-store';
const timeoutMs = 4_000;

/** Looks for all stores of this host's cluster, and makes this host known to those that it does not belong to. */
export async function surveyAndNotify(paths: ClusterPaths, host: Host): Promise<Survey> {
  const noticed = host.role === 'worker' ? [] : await readNotice(paths, host.nodeIp);
  const survey = await surveyStores(accessOfHost(paths, host), [...noticed, ...serversOfHost(paths, host)], timeoutMs);
  const ownId = survey.running.find(({ address }) => address === host.nodeIp)?.id;
  if (ownId === undefined) return survey;
  const other = survey.running.find(({ id, hasLeader }) => hasLeader && id !== undefined && id !== ownId);
  if (other?.members.every(({ address }) => address !== host.nodeIp)) {
    const notice = { key: noticeKey, value: Buffer.from(serverAt(host.nodeIp)) };
    await ifAvailable(paths, other.address, (etcd, endpoint) => etcd.call(kvService.put, notice, endpoint));
  }
  return survey;
}

async function readNotice(paths: ClusterPaths, address: string): Promise<string[]> {
  const request = { key: noticeKey, serializable: true };
  const found = await ifAvailable(paths, address, (etcd, endpoint) => etcd.call(kvService.range, request, endpoint));
  return found?.kvs.map(({ value }) => Buffer.from(value).toString()) ?? [];
}

/** `wherry status` reports a member that does not answer, and the next survey tries it again. */
async function ifAvailable<T>(
  { pki }: ClusterPaths,
  address: string,
  request: (etcd: EtcdClient, endpoint: string) => Promise<T>,
): Promise<T | undefined> {
  const endpoint = httpsUrl(address, storeClientPort);
  using etcd = new EtcdClient({ pki, endpoints: [endpoint], 'command-timeout': timeoutMs });
  try {
    return await request(etcd, endpoint);
  } catch (error) {
    if (error instanceof StoreUnavailableError) return undefined;
    throw error;
  }
}
