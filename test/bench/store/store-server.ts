import { parseArgs } from 'node:util';
import { openStore } from '@wherry/store';
import { startEtcdApi } from '@wherry/store/etcd-api';

/**
 * A member of the embedded store in a separate process, without TLS and with flags that etcd has too. After the message
 * {clients, seconds} from its parent it writes to itself, as an apiserver does, and replies with the writes per
 * second.
 */
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'm0' },
    'data-dir': { type: 'string', default: '' },
    'client-port': { type: 'string', default: '0' },
    'peer-port': { type: 'string', default: '0' },
    'initial-cluster': { type: 'string', default: '' },
  },
});
const value = Buffer.alloc(256, 'v');
const keys = 10_000;

const members = values['initial-cluster'].split(',').filter((member) => member !== '');
const initialCluster = Object.fromEntries(members.map((member) => member.split('='))) as Record<string, string>;
const log = { info() {}, warn: console.error, error: console.error };
const store = await openStore({
  path: values['data-dir'],
  name: values.name,
  clientUrls: [`http://127.0.0.1:${values['client-port']}`],
  log,
  cluster:
    members.length < 2
      ? undefined
      : {
          initialCluster: Object.fromEntries(Object.entries(initialCluster).map(([name, url]) => [name, [url]])),
          initialClusterState: 'new',
          initialClusterToken: 'bench',
          listenPeer: { host: '127.0.0.1', port: Number(values['peer-port']) },
        },
  onFailure(error) {
    console.error(error);
    process.exit(1);
  },
});
const api = await startEtcdApi({ store, listen: [{ host: '127.0.0.1', port: Number(values['client-port']) }], log });

process.on('message', ({ clients, seconds }: { clients: number; seconds: number }) => {
  void writeInProcess(clients, seconds).then((result) => process.send!(result));
});
process.on('SIGTERM', () => {
  void api
    .close()
    .then(() => store[Symbol.asyncDispose]())
    .then(() => process.exit(0));
});

async function writeInProcess(clients: number, seconds: number): Promise<number> {
  const started = performance.now();
  let writes = 0;
  const client = async (): Promise<void> => {
    while (performance.now() < started + seconds * 1000)
      await store.txn({ compares: [], success: [{ type: 'put', key: `bench/${writes++ % keys}`, value }] });
  };
  await Promise.all(Array.from({ length: clients }, client));
  return (writes * 1000) / (performance.now() - started);
}
