import { kvService } from '@wherry/store/etcd-proto';
import { GrpcConnection } from './grpc-connection.ts';

/**
 * A load generator in a separate process: `etcd-load.ts ADDRESS put|range CLIENTS SECONDS`. Each client has its
 * own connection, and sends the next request after each response. Prints the requests per second.
 */
const [address, what, clients, seconds] = process.argv.slice(2) as [string, string, string, string];
const keys = 10_000;
const readKeys = 1_000;
const fillers = 16;
const value = Buffer.alloc(256, 'v');

let requests = 0;
let next = 0;
const keyOf = (n: number): string => `bench/${n % keys}`;

const operations: Record<string, (connection: GrpcConnection) => Promise<unknown>> = {
  put: (connection) => connection.call(kvService.put, { key: keyOf(next++), value }),
  range: async (connection) => {
    const { kvs } = await connection.call(kvService.range, { key: keyOf(next++ % readKeys) });
    if (kvs.length !== 1) throw new Error('a key is missing');
  },
};

async function client(until: number): Promise<void> {
  using connection = new GrpcConnection(address);
  for (; performance.now() < until; requests++) await operations[what]!(connection);
}

/** Creates the keys that are read. */
async function fill(): Promise<void> {
  using connection = new GrpcConnection(address);
  while (next < readKeys) await connection.call(kvService.put, { key: keyOf(next++), value });
}

if (what === 'range') await Promise.all(Array.from({ length: fillers }, fill));
const started = performance.now();
const until = started + Number(seconds) * 1000;
await Promise.all(Array.from({ length: Number(clients) }, () => client(until)));
process.stdout.write(String((requests * 1000) / (performance.now() - started)));
