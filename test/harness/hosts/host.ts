import { execFileSync, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseMountTable } from '@wherry/host';
import { unitName } from '../../../apps/wherry/src/daemons/managers/systemd-manager.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { VirtualHost } from '../../../apps/wherry/src/life-cycle/virtual-hosts/virtual-host.ts';
import { kubectl, wherry } from '../programs.ts';
import { ok, type Result, run } from '../run.ts';
import { Containerd, type RuntimeName } from '../node/containerd.ts';
import { Engine } from './engine.ts';
import { Systemd } from './systemd.ts';
import type { Fabric, Family, Way } from '../network/fabric.ts';

type RunOptions = Parameters<typeof run>[2];
/** The commands of `wherry` that change the host. Others only send requests to an apiserver. */
const onAHost = [
  'init',
  'join',
  'reset',
  'status',
  'doctor',
  'token',
  'certs',
  'user',
  'up',
  'down',
  'etcd',
  'stop',
  'restart',
  'settings',
  'supervise',
  'upgrade',
  'backup',
  'restore',
  'recover',
  'move',
  'maintain',
  'notifications',
];

/** An installed version of Wherry. */
export interface Installation {
  /** Path of its `wherry` command. */
  readonly wherry: string;
  /** Additional environment variables. */
  readonly env: NodeJS.ProcessEnv;
}

export const thisCheckout: Installation = { wherry, env: {} };

interface HostOptions {
  readonly hasSystemd?: boolean;
  /** Memory of the host, if it has less than this machine. */
  readonly memoryBytes?: number | undefined;
}

/** A simulated machine: a virtual host like the nodes of named clusters, with a home folder for all files of Wherry. */
export class Host {
  /** Name of the machine and of its node. */
  readonly name: string;
  address: string;
  readonly home: string;
  readonly engine: Engine;
  containerd: Containerd | undefined;
  readonly #fabric: Fabric;
  readonly #number: number;
  readonly #memoryBytes: number | undefined;
  readonly virtual: VirtualHost;
  readonly systemd: Systemd | undefined;
  /** Folder for everything on the disk of this machine: the home folder and the data of the Docker engine. */
  readonly folder: string;
  /** The version of Wherry whose commands run on this host. It changes when a cluster is upgraded. */
  installation: Installation = thisCheckout;

  constructor(
    fabric: Fabric,
    number: number,
    name: string,
    folder: string,
    { hasSystemd, memoryBytes }: HostOptions = {},
  ) {
    this.#fabric = fabric;
    this.#number = number;
    this.folder = folder;
    this.name = name;
    this.address = fabric.address(number);
    this.home = join(folder, 'home');
    this.#memoryBytes = memoryBytes;
    const place = {
      cgroup: `wherry-test-${fabric.run}-${number}`,
      disk: join(folder, 'disk'),
      pidFile: join(folder, 'pid'),
    };
    this.virtual = new VirtualHost({ hostname: name, fabric, number, ...place });
    this.systemd = hasSystemd ? new Systemd(this.virtual, folder) : undefined;
    this.engine = new Engine(join(folder, 'docker'), this.enter, this.systemd);
  }

  /** Returns the address with which the host starts. */
  addressOf(family: Family): string {
    return this.#fabric.address(this.#number, family);
  }

  /** Returns the flags of `init` and `join` that describe this host. */
  get flags(): string[] {
    return [
      `--node-name=${this.name}`,
      `--node-ip=${this.address}`,
      `--container-runtime-endpoint=${this.runtimeEndpoint}`,
    ];
  }

  get runtimeEndpoint(): string {
    return (this.containerd ?? this.engine).endpoint;
  }

  /** Stops the Docker engine of this host for good, and starts containerd instead. */
  async useContainerd(name: RuntimeName, pluginFolder?: string): Promise<void> {
    await this.engine.kill();
    this.containerd = new Containerd(name, join(this.folder, 'containerd'), this.enter, pluginFolder);
    this.installation = { ...this.installation, env: { PATH: this.containerd.path } };
    await this.systemd?.systemctl('set-environment', `PATH=${this.containerd.path}`);
    await this.containerd.start();
  }

  /** Returns `flags` without the address, so that Wherry chooses and follows it. */
  get flagsWithoutAddress(): string[] {
    return this.flags.filter((flag) => !flag.startsWith('--node-ip='));
  }

  /** Replaces the addresses of the host by the one with this number, as a DHCP server would. */
  async changeAddress(number: number): Promise<void> {
    this.address = this.#fabric.address(number);
    const lines = [
      'address flush dev eth0 scope global',
      `address add ${this.address}/24 dev eth0`,
      `route replace default via ${this.#fabric.gateway()}`,
    ];
    await this.ok(['ip', '-batch', '-'], { input: `${lines.join('\n')}\n` });
  }

  async moveBehindNat(): Promise<void> {
    this.address = (await this.#fabric.moveBehindNat(this.#number))[0]!;
  }

  get adminKubeconfig(): string {
    return join(this.home, 'admin.kubeconfig');
  }

  /** Returns the prefix for commands on this host. */
  get enter(): string[] {
    return (this.systemd ?? this.virtual).enter;
  }

  /** Runs a program on this host, and returns its result with any exit code. */
  run(command: readonly string[], options: RunOptions = {}): Promise<Result> {
    const [program, ...args] = [...this.enter, ...command] as [string, ...string[]];
    return run(program, args, { ...options, env: { ...this.environment, ...options.env } });
  }

  /** Runs a program that must succeed, and returns its output. */
  ok(command: readonly string[], options: RunOptions = {}): Promise<string> {
    const [program, ...args] = [...this.enter, ...command] as [string, ...string[]];
    return ok(program, args, { ...options, env: { ...this.environment, ...options.env } });
  }

  /** Reads a file on this host, such as a kernel setting that each network namespace has separately. */
  read(path: string): string {
    const [program, ...args] = [...this.enter, 'cat', path] as string[] as [string, ...string[]];
    return execFileSync(program, args, { encoding: 'utf8' }).trim();
  }

  /** Runs `wherry`, and returns the result with any exit code. Commands that change the host get its home folder. */
  wherry(args: readonly string[], options: RunOptions = {}): Promise<Result> {
    const home = onAHost.includes(args[0] ?? '') ? [`--home=${this.home}`] : [];
    return this.run([this.installation.wherry, ...args, ...home], { timeoutMs: 280_000, ...options });
  }

  /** Runs a `wherry` command that must succeed, and returns its output. */
  async wherryOk(args: readonly string[], options: RunOptions = {}): Promise<string> {
    const { code, stdout, stderr } = await this.wherry(args, options);
    if (code !== 0) throw new Error(`wherry ${args.join(' ')} on ${this.name}: exit code ${code}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Runs a `wherry` command that must fail, and returns its output and its errors. */
  async wherryFails(args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.wherry(args);
    if (code !== 1) throw new Error(`wherry ${args.join(' ')} on ${this.name}: exit code ${code}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Runs a stock kubectl as the administrator whose kubeconfig `init` has created on this host. It must succeed. */
  kubectl(args: readonly string[], options: RunOptions = {}): Promise<string> {
    return this.ok([kubectl, ...args], options);
  }

  /** Runs a stock kubectl like `kubectl`, and returns the result with any exit code. */
  tryKubectl(args: readonly string[], options: RunOptions = {}): Promise<Result> {
    return this.run([kubectl, ...args], options);
  }

  /** Disconnects the host: with `out` it cannot send, with `in` it cannot receive, and by default neither. */
  cutOff(way: Way = 'both'): Promise<void> {
    return this.#fabric.cut(this.#number, way);
  }

  restore(): Promise<void> {
    return this.#fabric.mend(this.#number);
  }

  async start(): Promise<void> {
    mkdirSync(this.home, { recursive: true });
    await this.virtual.powerOn();
    if (this.#memoryBytes !== undefined) this.#limitMemory(this.#memoryBytes);
    await this.systemd?.boot();
    await this.systemd?.systemctl('set-environment', `NODE_COMPILE_CACHE=${process.env['NODE_COMPILE_CACHE'] ?? ''}`);
    // On every second host, forwarded packets are dropped by default. Most Docker engines configure this.
    if (this.#number % 2 === 0)
      for (const family of this.#fabric.families)
        await this.ok([family === 4 ? 'iptables' : 'ip6tables', '-P', 'FORWARD', 'DROP']);
    await this.engine.start();
  }

  #limitMemory(bytes: number): void {
    const files = this.virtual.cgroup.folders.flatMap((folder) =>
      ['memory.limit_in_bytes', 'memory.max'].map((name) => join(folder, name)),
    );
    writeFileSync(files.find((file) => existsSync(file))!, String(bytes));
  }

  /** Returns the mount points of this host below a folder. */
  mountsBelow(folder: string): string[] {
    const all = parseMountTable(this.read('/proc/self/mountinfo')).map(({ path }) => path);
    return all.filter((path) => path.startsWith(`${folder}/`));
  }

  /** Kills all processes at once and removes everything in memory, as if the power had failed. */
  async powerOff(): Promise<void> {
    await this.virtual.powerOff();
    this.engine.forgetRun();
    rmSync(join(this.home, 'run'), { recursive: true, force: true });
  }

  /**
   * Turns the host off and on again. The disk is unchanged, and the Docker engine and the services that `boot` starts
   * run.
   */
  async reboot(boot: () => Promise<unknown> = () => this.startServices()): Promise<void> {
    await this.powerOff();
    await this.start();
    await boot();
  }

  /** Returns the name of the unit of a daemon, or of `maintenance`. */
  unitOf(name: string): string {
    return unitName(clusterPaths(this.home), name);
  }

  /** Returns the output of a unit of Wherry since the last boot. */
  logOf(name: string): Promise<string> {
    return this.ok(['journalctl', `--unit=${this.unitOf(name)}`, '--output=cat']);
  }

  /** Starts the maintenance every ten seconds until the next boot. Its own timer would take up to two minutes. */
  async maintainOften(): Promise<void> {
    const timer = [
      '--on-active=1',
      '--on-unit-active=10',
      '--timer-property=AccuracySec=1',
      '--property=LogLevelMax=notice',
    ];
    await this.ok([
      'systemd-run',
      ...timer,
      'systemctl',
      'start',
      '--no-block',
      '--all',
      'wherry-*maintenance.service',
    ]);
  }

  /** Completes a boot by starting the services of Wherry. */
  async startServices(): Promise<void> {
    if (this.systemd === undefined) this.#startSupervisor();
    else await this.systemd.systemctl('start', 'multi-user.target');
  }

  #startSupervisor(): void {
    const [program, ...args] = [
      ...this.enter,
      this.installation.wherry,
      'supervise',
      `--home=${this.home}`,
    ] as string[] as [string];
    const log = openSync(join(this.folder, 'supervisor.log'), 'a');
    const env = this.environment;
    spawn(program, args, { detached: true, stdio: ['ignore', log, log], cwd: '/', env }).unref();
    closeSync(log);
  }

  /** The environment of an administrator on this host. */
  get environment(): NodeJS.ProcessEnv {
    return {
      ...process.env,
      ...this.installation.env,
      HOME: this.folder,
      KUBECONFIG: this.adminKubeconfig,
      DOCKER_HOST: this.engine.endpoint,
    };
  }
}
