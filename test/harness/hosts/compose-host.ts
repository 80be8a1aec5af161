import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { readFileIfExists } from '../../../apps/wherry/src/host/processes/proc.ts';
import { kubectl, checkoutRoot } from '../programs.ts';
import { eventually } from '../wait.ts';
import { killProcesses, mountsBelow, removeCgroups, unmountBelow } from './leftovers.ts';
import { ok } from '../run.ts';

const prefix = 'wherry-compose-';
/** Needs a file system on disk, because the engines of the nodes use overlay mounts. */
const parentFolder = '/var/tmp';
const sysResource = 24n;
const buildTimeoutMs = 300_000;

/** A machine with Docker and Compose: a network namespace with its own Docker engine. */
export class ComposeHost implements AsyncDisposable {
  /** The name of the network namespace, and of the cgroup of all containers. */
  readonly name = `${prefix}${process.pid}`;
  readonly folder = join(parentFolder, this.name);
  readonly #engine = new Docker({ socketPath: join(this.folder, 'docker.sock') });

  /** Starts the machine and creates the images of docker-compose.yml from programs of this machine. */
  static async start(): Promise<ComposeHost> {
    await sweep();
    const host = new ComposeHost();
    try {
      await host.#start();
      await ok(join(checkoutRoot, 'scripts/bundle'), [join(checkoutRoot, '.bundle')]);
      await host.run(join(checkoutRoot, 'deploy/docker/build-bases'), []);
      await host.compose('build', '--quiet');
    } catch (error) {
      await host[Symbol.asyncDispose]();
      throw error;
    }
    return host;
  }

  /** Runs a program on the machine that must succeed. */
  run(program: string, args: readonly string[], timeoutMs?: number): Promise<string> {
    const [enter, ...words] = [...this.#enter, program, ...args] as [string, ...string[]];
    return ok(enter, words, { env: this.#environment(), ...(timeoutMs === undefined ? {} : { timeoutMs }) });
  }

  docker(...args: string[]): Promise<string> {
    return this.run('docker', args);
  }

  /** Runs Debian's docker-compose, or the program in WHERRY_COMPOSE (`docker compose`, or a path). */
  compose(...args: string[]): Promise<string> {
    const [program, ...words] = (process.env['WHERRY_COMPOSE'] ?? 'docker-compose').split(' ') as [string, ...string[]];
    return this.run(program, [...words, ...args], buildTimeoutMs);
  }

  /** Runs a stock kubectl with the kubeconfig from the demo. */
  async kubectl(...args: string[]): Promise<string> {
    const kubeconfig = join(this.folder, 'admin.kubeconfig');
    if (!existsSync(kubeconfig)) {
      const text = await this.compose('exec', '-T', 'demo', 'cat', '/etc/wherry/own/outside/admin.kubeconfig');
      writeFileSync(kubeconfig, text, { mode: 0o600 });
    }
    return this.run(kubectl, [`--kubeconfig=${kubeconfig}`, ...args]);
  }

  /** Requests a page from a port of the machine. */
  async get(port: number): Promise<string> {
    return this.run('curl', ['--silent', '--show-error', '--fail', '--max-time', '3', `http://127.0.0.1:${port}`]);
  }

  /** Returns the state and health of the container of each service, such as `running healthy` or `exited`. */
  async states(): Promise<Map<string, string>> {
    const containers = await this.#engine.listContainers({ all: true });
    return new Map(
      containers.map(({ Labels, State, Status }) => {
        const health = /\((?:health: )?(\w+)\)$/.exec(State === 'running' ? Status : '')?.[1];
        return [Labels['com.docker.compose.service'] ?? '', health === undefined ? State : `${State} ${health}`];
      }),
    );
  }

  /** Waits until all containers are healthy, except the one that only creates the certificates. */
  async healthy(waitMs: number): Promise<void> {
    await eventually(
      'all containers are healthy',
      async () => {
        const states = await this.states();
        const unwell = [...states].filter(
          ([service, state]) => service !== 'credentials' && state !== 'running healthy',
        );
        if (unwell.length > 0) throw new Error(unwell.map((words) => words.join(' ')).join(', '));
        return states.size > 0;
      },
      waitMs,
    );
  }

  /** Returns what the engine has besides images: the names of containers, volumes, additional networks and mounts. */
  async left(): Promise<string[]> {
    const lines = (text: string): string[] => text.split('\n').filter(Boolean);
    const networks = lines(await this.docker('network', 'ls', '--format', '{{.Name}}'));
    const links = JSON.parse(await this.run('ip', ['-json', 'link', 'show'])) as { ifname: string }[];
    return [
      ...lines(await this.docker('ps', '--all', '--format', '{{.Names}}')),
      ...lines(await this.docker('volume', 'ls', '--quiet')),
      ...networks.filter((name) => !['bridge', 'host', 'none'].includes(name)),
      ...links.map(({ ifname }) => ifname).filter((name) => !['lo', 'docker0'].includes(name)),
      ...mountsBelow(this.folder).filter((path) => !path.endsWith('/data')),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (process.env['WHERRY_KEEP'] === undefined) await take(this.name);
  }

  get #enter(): string[] {
    return ['nsenter', `--net=/run/netns/${this.name}`];
  }

  #environment(): NodeJS.ProcessEnv {
    const capabilities = BigInt(`0x${/CapEff:\s*(\S+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'}`);
    const lacks = ((capabilities >> sysResource) & 1n) === 0n;
    return {
      DOCKER_HOST: `unix://${this.folder}/docker.sock`,
      COMPOSE_PROJECT_NAME: 'demo',
      COMPOSE_FILE: ['docker-compose.yml', ...(lacks ? ['deploy/docker/capabilities.yml'] : [])].join(':'),
      BASE: 'wherry/base:local',
      NODE_BASE: 'wherry/node-base:local',
      PROGRAMS: 'given',
      PATH: `${process.env['PATH']}:/usr/sbin:/sbin`,
    };
  }

  async #start(): Promise<void> {
    mkdirSync(this.folder, { recursive: true });
    writeFileSync(join(this.folder, 'owner'), beginOf(process.pid) ?? '');
    await ok('ip', ['netns', 'add', this.name]);
    await ok('ip', ['-n', this.name, 'link', 'set', 'lo', 'up']);
    const place = (name: string): string => join(this.folder, name);
    writeFileSync(place('empty.json'), '{}');
    const flags = [
      `--data-root=${place('data')}`,
      `--exec-root=${place('exec')}`,
      `--pidfile=${place('docker.pid')}`,
      `--host=unix://${place('docker.sock')}`,
      `--config-file=${place('empty.json')}`,
      `--cgroup-parent=${this.name}`,
    ];
    const [program, ...args] = [...this.#enter, 'dockerd', ...flags] as [string, ...string[]];
    const log = openSync(place('dockerd.log'), 'a');
    spawn(program, args, { detached: true, stdio: ['ignore', log, log], cwd: '/' }).unref();
    closeSync(log);
    await eventually('the engine answers', async () => (await this.docker('version')) !== '');
  }
}

/** Removes what earlier runs that were killed have left behind. */
async function sweep(): Promise<void> {
  const found = [...readdirSync(parentFolder), ...(existsSync('/run/netns') ? readdirSync('/run/netns') : [])];
  for (const name of new Set(found)) {
    const [, pid] = /^wherry-compose-(\d+)$/.exec(name) ?? [];
    if (pid === undefined) continue;
    const owner = join(parentFolder, name, 'owner');
    // Process ids are reused, so the start time of the owner must match too.
    if (!existsSync(owner) || readFileSync(owner, 'utf8') !== beginOf(Number(pid))) await take(name);
  }
}

/** Returns the start time of a process in ticks since the boot, or undefined if it does not exist. */
function beginOf(pid: number): string | undefined {
  const stat = readFileIfExists(`/proc/${pid}/stat`);
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
}

async function take(name: string): Promise<void> {
  if (existsSync(`/run/netns/${name}`)) {
    await killProcesses(name, name);
    await removeCgroups(name);
    await ok('ip', ['netns', 'del', name]);
  }
  const folder = join(parentFolder, name);
  await unmountBelow(folder);
  rmSync(folder, { recursive: true, force: true });
}
