import { randomBytes } from 'node:crypto';
import { type DecodedMessage, leaseService, type leaseKeepAliveResponse } from '../etcd-proto/index.ts';
import { checkTtl } from '../interface/check-request.ts';
import { StorageError, type Lease } from '../interface/storage.ts';
import type { EndpointPool } from './endpoint-pool.ts';
import { toStorageError } from './errors.ts';

const attempts = 8;

/** Grants a lease with a random id. etcd would choose an id of 63 bits, which is not a safe integer. */
export async function grantLease(connections: EndpointPool, ttlSeconds: number): Promise<Lease> {
  checkTtl(ttlSeconds);
  const ttl = Math.ceil(ttlSeconds);
  for (let attempt = 1; ; attempt++) {
    const id = randomId();
    try {
      const granted = await connections.call(leaseService.leaseGrant, { id, ttl }, { isWrite: true });
      return { id, ttlSeconds: granted.ttl };
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'lease-exists' || attempt === attempts) throw error;
    }
  }
}

export async function revokeLease(connections: EndpointPool, id: number): Promise<void> {
  await connections.call(leaseService.leaseRevoke, { id }, { isWrite: true });
}

/** Renews a lease. etcd offers this only as a streaming call. */
export async function keepAliveLease(connections: EndpointPool, id: number, timeoutMs: number): Promise<Lease> {
  const client = await connections.connect();
  const call = connections.stream(client, leaseService.leaseKeepAlive);
  const { promise, resolve, reject } = Promise.withResolvers<DecodedMessage<typeof leaseKeepAliveResponse>>();
  const timer = setTimeout(() => reject(new StorageError('unknown', 'etcd did not answer in time')), timeoutMs);
  call.on('data', resolve);
  call.on('error', (error) => reject(toStorageError(error, true)));
  call.on('end', () => reject(new StorageError('unknown', 'etcd ended the call without an answer')));
  try {
    call.write({ id });
    const { header, ttl } = await promise;
    connections.checkHeader(header);
    if (ttl <= 0) throw new StorageError('lease-not-found', 'etcdserver: requested lease not found');
    return { id, ttlSeconds: ttl };
  } catch (error) {
    if (error instanceof StorageError && error.code !== 'lease-not-found') connections.reportFailure(client, error);
    throw error;
  } finally {
    clearTimeout(timer);
    call.cancel();
  }
}

/** Returns a random id of 52 bits that is never 0. */
function randomId(): number {
  return (randomBytes(8).readUIntBE(0, 6) % 2 ** 47) * 32 + (randomBytes(1)[0]! % 31) + 1;
}
