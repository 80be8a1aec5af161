import { mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureClusterPki, ensureEtcdPki, ensureLeafCertificate } from '@wherry/pki';
import { clusterService, maintenanceService, type DecodedMessage, type statusResponse } from '@wherry/store/etcd-proto';
import { Daemon } from '../daemon.ts';
import { removeAllButLogs } from '../hosts/leftovers.ts';
import { Fabric } from '../network/fabric.ts';
import { mainFileOf } from '../programs.ts';
import { ok } from '../run.ts';
import { eventually } from '../wait.ts';
import { EtcdClient, type Tls } from './etcd-client.ts';

const apiserver = mainFileOf('apiserver');
let lastNetwork = 0;

export interface Host {
  /** One less than the number of the host in the fabric. */
  readonly index: number;
  readonly name: string;
  readonly address: string;
  readonly process: Daemon;
  /** Client of the etcd v3 API of the member. */
  readonly client: EtcdClient;
  readonly clientAddress: string;
  readonly url: string;
  readonly dataDir: string;
}

export interface StoreClusterOptions {
  /** Number of hosts. All are initial members, unless `members` is smaller. */
  hosts: number;
  members?: number;
  /** Path of a real etcd to run instead of apiservers, to measure both in the same way. */
  etcd?: string | undefined;
  /** The data directory of each host; by default in a folder of the cluster. */
  dataDirs?: string[];
  flags?: string[];
}

/** The members of a store on simulated hosts. The test starts and stops them. */
export class StoreCluster implements AsyncDisposable {
  readonly folder: string;
  readonly fabric: Fabric;
  readonly hosts: Host[] = [];
  readonly tls: Tls;
  readonly admin: { ca: string; cert: string; key: string };
  readonly #options: StoreClusterOptions;

  private constructor(folder: string, fabric: Fabric, tls: Tls, admin: Tls, options: StoreClusterOptions) {
    this.folder = folder;
    this.fabric = fabric;
    this.tls = tls;
    this.admin = admin;
    this.#options = options;
    for (let index = 0; index < options.hosts; index++) this.hosts.push(this.#host(index));
  }

  static async create(options: StoreClusterOptions): Promise<StoreCluster> {
    const fabric = new Fabric(++lastNetwork);
    await fabric.create();
    for (let number = 1; number <= options.hosts; number++) await fabric.add(number);
    const folder = mkdtempSync(join(tmpdir(), 'wherry-ha-'));
    const pki = join(folder, 'pki');
    const now = new Date();
    const ipAddresses = [...Array(options.hosts).keys()].map((host) => fabric.address(host + 1));
    const { ca } = await ensureClusterPki({
      dir: pki,
      dnsNames: ['localhost', 'kubernetes', 'kubernetes.default'],
      ipAddresses: ['127.0.0.1', '10.96.0.1', ...ipAddresses],
      now,
    });
    await ensureEtcdPki({ dir: pki, commonName: 'ha', dnsNames: [], ipAddresses, now });
    const admin = await ensureLeafCertificate(pki, 'admin', ca, now, {
      commonName: 'admin',
      organizations: ['system:masters'],
      usages: ['client'],
    });
    const read = (name: string): string => readFileSync(join(pki, 'etcd', name), 'utf8');
    const tls = { ca: read('ca.crt'), cert: read('healthcheck-client.crt'), key: read('healthcheck-client.key') };
    return new StoreCluster(folder, fabric, tls, { ca: ca.cert, ...admin }, options);
  }

  /** The URLs of the apiservers that are initial members. */
  get urls(): string[] {
    return this.hosts.slice(0, this.#options.members ?? this.hosts.length).map(({ url }) => url);
  }

  /** Starts the initial members, and waits until all of them answer. */
  async start(): Promise<void> {
    const members = this.hosts.slice(0, this.#options.members ?? this.hosts.length);
    for (const { process } of members) process.start();
    for (const host of members) await this.answers(host);
  }

  async answers(host: Host): Promise<void> {
    await eventually(`${host.name} answers`, async () => {
      await host.client.get('/');
    });
  }

  /** Returns the leader according to the reachable members. If they disagree, the newest term counts. */
  async leader(): Promise<Host> {
    let found: Host | undefined;
    await eventually('there is a leader', async () => {
      const known = await this.statuses();
      const newest = Math.max(...known.map(({ status }) => status.raftTerm));
      found = known.find(({ status }) => status.raftTerm === newest && status.leader === status.header?.memberId)?.host;
      return found !== undefined;
    });
    return found as Host;
  }

  async statuses(): Promise<{ host: Host; status: DecodedMessage<typeof statusResponse> }[]> {
    const asked = this.hosts.map(async (host) => {
      if (!host.process.isRunning) return [];
      const status = await host.client.call(maintenanceService.status, {}, 500).catch(() => undefined);
      return status === undefined ? [] : [{ host, status }];
    });
    return (await Promise.all(asked)).flat();
  }

  /** Waits until all members have the same content, according to their checksums. */
  async agree(): Promise<void> {
    await eventually('all members have the same content', async () => {
      const running = this.hosts.filter(({ process }) => process.isRunning);
      await Promise.all(running.map(({ client }) => client.get('/')));
      const known = await Promise.all(running.map(({ client }) => client.call(maintenanceService.hashKv, {}, 10_000)));
      const seen = new Set(
        known.map(({ hash, compactRevision, header }) => `${hash} ${compactRevision} ${header?.revision}`),
      );
      return seen.size === 1;
    });
  }

  /** Blocks packets from a host to the other hosts, or lets them pass again. This process can still reach it. */
  async setMuted(host: Host, isMuted: boolean): Promise<void> {
    const [program, ...args] = [...this.fabric.enter(host.index + 1), 'ip', 'route', isMuted ? 'add' : 'del'];
    for (const other of this.hosts) if (other !== host) await ok(program, [...args, 'blackhole', other.address]);
  }

  async members() {
    const leader = await this.leader();
    return (await leader.client.call(clusterService.memberList, {})).members;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process, client } of this.hosts) {
      client[Symbol.dispose]();
      await process.kill();
    }
    await this.fabric.destroy();
    await removeAllButLogs(this.folder);
  }

  #host(index: number): Host {
    const address = this.fabric.address(index + 1);
    const name = `m${index}`;
    const dataDir = this.#options.dataDirs?.[index] ?? join(this.folder, name);
    mkdirSync(this.folder, { recursive: true });
    const command = this.#options.etcd === undefined ? this.#apiserver(index, dataDir) : this.#etcd(index, dataDir);
    return {
      index,
      name,
      address,
      dataDir,
      process: new Daemon(join(this.folder, `${name}.log`), [...this.fabric.enter(index + 1), ...command]),
      client: new EtcdClient(`${address}:2379`, this.tls),
      clientAddress: `${address}:2379`,
      url: `https://${address}:6443`,
    };
  }

  /** As with `wherry up`, a member that is added later knows those before it. */
  #cluster(index: number): { members: string; state: 'new' | 'existing' } {
    const first = this.#options.members ?? this.#options.hosts;
    const known = [...Array(Math.max(first, index + 1)).keys()];
    const members = known.map((host) => `m${host}=https://${this.fabric.address(host + 1)}:2380`).join(',');
    return { members, state: index < first ? 'new' : 'existing' };
  }

  #apiserver(index: number, dataDir: string): string[] {
    const address = this.fabric.address(index + 1);
    const pki = (name: string): string => join(this.folder, 'pki', name);
    const { members, state } = this.#cluster(index);
    return [
      process.execPath,
      apiserver,
      `--data-dir=${dataDir}`,
      `--bind-address=${address}`,
      `--advertise-address=${address}`,
      `--tls-cert-file=${pki('apiserver.crt')}`,
      `--tls-private-key-file=${pki('apiserver.key')}`,
      `--client-ca-file=${pki('ca.crt')}`,
      `--service-account-key-file=${pki('sa.pub')}`,
      `--service-account-signing-key-file=${pki('sa.key')}`,
      `--kubelet-client-certificate=${pki('apiserver-kubelet-client.crt')}`,
      `--kubelet-client-key=${pki('apiserver-kubelet-client.key')}`,
      `--etcd-name=m${index}`,
      `--etcd-initial-cluster=${members}`,
      `--etcd-initial-cluster-state=${state}`,
      `--etcd-listen-client-urls=https://${address}:2379`,
      `--etcd-peer-cert-file=${pki('etcd/peer.crt')}`,
      `--etcd-peer-key-file=${pki('etcd/peer.key')}`,
      `--etcd-peer-trusted-ca-file=${pki('etcd/ca.crt')}`,
      `--etcd-server-cert-file=${pki('etcd/server.crt')}`,
      `--etcd-server-key-file=${pki('etcd/server.key')}`,
      `--etcd-server-trusted-ca-file=${pki('etcd/ca.crt')}`,
      ...(this.#options.flags ?? []),
    ];
  }

  #etcd(index: number, dataDir: string): string[] {
    const address = this.fabric.address(index + 1);
    const pki = (name: string): string => join(this.folder, 'pki/etcd', name);
    const { members, state } = this.#cluster(index);
    const tls = ['', 'peer-'].flatMap((prefix) => {
      const name = prefix === '' ? 'server' : 'peer';
      return [
        `--${prefix}cert-file=${pki(`${name}.crt`)}`,
        `--${prefix}key-file=${pki(`${name}.key`)}`,
        `--${prefix}trusted-ca-file=${pki('ca.crt')}`,
        `--${prefix}client-cert-auth`,
      ];
    });
    return [
      this.#options.etcd as string,
      `--name=m${index}`,
      `--data-dir=${dataDir}`,
      `--initial-cluster=${members}`,
      `--initial-cluster-state=${state}`,
      `--listen-client-urls=https://${address}:2379`,
      `--advertise-client-urls=https://${address}:2379`,
      `--listen-peer-urls=https://${address}:2380`,
      `--initial-advertise-peer-urls=https://${address}:2380`,
      '--log-level=error',
      ...tls,
    ];
  }
}
