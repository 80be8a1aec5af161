import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { Daemon } from '../daemon.ts';
import { kubectl, checkoutRoot, programPath } from '../programs.ts';
import { eventually } from '../wait.ts';
import { mountsBelow } from './leftovers.ts';
import { ok } from '../run.ts';

/** Debian's docker-compose, or the program in WHERRY_COMPOSE (`docker compose`, or a path). */
export const composeCommand: string = process.env['WHERRY_COMPOSE'] ?? 'docker-compose';

const sysResource = 24n;
const buildTimeoutMs = 900_000;
const bareImage = 'localhost/wherry/bare:local';
const buildArguments = {
  /** The images of deploy/docker/build-bases, with the programs of this machine. */
  local: { BASE: 'localhost/wherry/base:local', NODE_BASE: 'localhost/wherry/node-base:local', PROGRAMS: 'given' },
  /** The image of `scripts/programs bare-base`, on which the Dockerfile installs and builds everything itself. */
  bare: { BASE: bareImage, NODE_BASE: bareImage, PROGRAMS: 'made' },
};

type Base = keyof typeof buildArguments;

/** The sandbox as a machine with Docker and Compose. */
export class ComposeHost implements AsyncDisposable {
  readonly folder: string = mkdtempSync('/var/tmp/wherry-compose-');
  readonly #dockerd = new Daemon(join(this.folder, 'dockerd.log'), ['dockerd']);
  readonly #engine = new Docker({ socketPath: join(this.folder, 'docker.sock') });
  readonly #base: Base;

  private constructor(base: Base) {
    this.#base = base;
  }

  /** Starts the machine and creates the images of docker-compose.yml. */
  static async start(base: Base = 'local'): Promise<ComposeHost> {
    const host = new ComposeHost(base);
    const { folder } = host;
    host.#dockerd.start(
      `--data-root=${folder}/data`,
      `--exec-root=${folder}/exec`,
      `--host=unix://${folder}/docker.sock`,
    );
    await eventually('the engine answers', () => host.docker('version'));
    // Another suite may use this folder of the checkout at the same time.
    await ok('sh', ['-ec', 'mkdir -p .bundle; mount -t tmpfs tmpfs .bundle']);
    if (base === 'bare') {
      await host.docker('import', programPath('bare-base.tar'), bareImage);
    } else {
      await ok('scripts/bundle', ['.bundle']);
      await host.run(join(checkoutRoot, 'deploy/docker/build-bases'), []);
    }
    await host.compose('build');
    return host;
  }

  /** Runs a program on the machine that must succeed. */
  run(program: string, args: readonly string[], timeoutMs?: number): Promise<string> {
    return ok(program, [...args], { env: this.#environment(), ...(timeoutMs === undefined ? {} : { timeoutMs }) });
  }

  docker(...args: string[]): Promise<string> {
    return this.run('docker', args);
  }

  compose(...args: string[]): Promise<string> {
    const [program, ...words] = composeCommand.split(' ') as [string, ...string[]];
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
      ...links.map(({ ifname }) => ifname).filter((name) => !['lo', 'eth0', 'docker0'].includes(name)),
      ...mountsBelow(this.folder).filter((path) => !path.endsWith('/data')),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#dockerd.kill('SIGTERM');
  }

  #environment(): NodeJS.ProcessEnv {
    const capabilities = BigInt(`0x${/CapEff:\s*(\S+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'}`);
    const lacks = ((capabilities >> sysResource) & 1n) === 0n;
    return {
      DOCKER_HOST: `unix://${this.folder}/docker.sock`,
      COMPOSE_PROJECT_NAME: 'demo',
      COMPOSE_FILE: ['docker-compose.yml', ...(lacks ? ['deploy/docker/capabilities.yml'] : [])].join(':'),
      ...buildArguments[this.#base],
      PATH: `${process.env['PATH']}:/usr/sbin:/sbin`,
    };
  }
}
