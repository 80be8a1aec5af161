import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProgramError, readTextFileSync, runProgram } from '@wherry/basics';
import { resolvConfForPods } from '../../host/network/resolv-conf.ts';
import { clusterPaths, type ClusterPaths, pathsOnDisk, dockerConfigurationPath } from '../../host/paths.ts';
import { commandLineOf } from '../../host/processes/proc.ts';
import {
  daemonEnvironment,
  logFilePath,
  wherryCommandLine,
  supervisorCommandLine,
} from '../../host/processes/processes.ts';
import { readDockerSettings } from '../../runtimes/docker-configuration.ts';
import { startInBackground } from '../virtual-hosts/commands.ts';
import type { Fabric } from '../virtual-hosts/fabric.ts';
import { startEngine, VirtualHost } from '../virtual-hosts/virtual-host.ts';
import { clusterFolder, nodePidFile } from './cluster-record.ts';

/** The commands of `wherry` have their own time limits. This one only ends a command that hangs. */
const commandTimeoutMs = 30 * 60_000;
/** The settings of the machine's Docker engine that nodes need for pulls. */
const pullSettings = ['registry-mirrors', 'insecure-registries', 'proxies'];

export type NodeState = 'running' | 'disconnected' | 'stopped';

/** A node of a named cluster: a virtual host on which Docker and Wherry have their usual paths. */
export class LocalNode {
  readonly name: string;
  readonly number: number;
  readonly disk: string;
  readonly host: VirtualHost;
  readonly fabric: Fabric;

  constructor(cluster: string, number: number, fabric: Fabric) {
    this.name = `${cluster}-${number}`;
    this.number = number;
    this.disk = join(clusterFolder(cluster), this.name);
    this.fabric = fabric;
    const pidFile = nodePidFile(cluster, number);
    const place = { cgroup: `wherry-node-${this.name}`, disk: this.disk, pidFile };
    this.host = new VirtualHost({ hostname: this.name, fabric, number, ...place });
  }

  get address(): string {
    return this.fabric.address(this.number);
  }

  /** The files of Wherry on this node, as the machine sees them. */
  get paths(): ClusterPaths {
    return pathsOnDisk(this.disk);
  }

  get engineEndpoint(): string {
    return `unix://${this.host.pathOf('/run/docker.sock')}`;
  }

  async state(): Promise<NodeState> {
    if (!this.host.isOn) return 'stopped';
    return (await this.fabric.isConnected(this.number)) ? 'running' : 'disconnected';
  }

  /** Turns the node on, connects it and starts its Docker engine, as far as that is necessary. */
  async start(): Promise<void> {
    if (this.host.isOn) await this.fabric.connect(this.number);
    else {
      this.#writeConfiguration();
      await this.host.powerOn();
    }
    mkdirSync(this.paths.log, { recursive: true });
    const logFile = logFilePath(this.paths, 'dockerd');
    await startEngine({ enter: this.host.enter, endpoint: this.engineEndpoint, logFile, env: nodeEnvironment() });
  }

  /** Starts the supervisor unless it runs. It starts the daemons that `init` or `join` have set up. */
  startDaemons(): void {
    const command = supervisorCommandLine(clusterPaths(), '--exit-when-empty');
    // Version 0.2 runs the supervisor as a command of `wherry`.
    const isSupervisor = (pid: number): boolean =>
      /\/supervise\.(ts|mjs) | supervise$/.test(commandLineOf(pid)?.slice(1, 3).join(' ') ?? '');
    if (this.host.cgroup.processes().some(isSupervisor)) return;
    const env = { ...nodeEnvironment(), ...daemonEnvironment(command) };
    startInBackground([...this.host.enter, ...command], logFilePath(this.paths, 'supervisor'), env);
  }

  /**
   * Runs a `wherry` command on this node, and appends its output to setup.log.
   * @returns the warnings of the command
   */
  async wherry(args: readonly string[]): Promise<string[]> {
    const logFile = logFilePath(this.paths, 'setup');
    const command = ['sh', '-c', 'exec "$@" 2>&1', 'sh', ...wherryCommandLine(clusterPaths(), ...args)];
    const [program = '', ...rest] = [...this.host.enter, ...command];
    try {
      const output = await runProgram(program, rest, { env: nodeEnvironment(), timeoutMs: commandTimeoutMs });
      // The instructions at the end of `init` contain a token.
      appendFileSync(logFile, output.replace(/\n\n[^]*/, '\n'));
      return [...output.matchAll(/^ {2}warn (.*)$/gm)].map(([, warning = '']) => warning);
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      const output = error.output.trimEnd() || error.detail;
      appendFileSync(logFile, `${output}\n`);
      throw new Error(
        `"wherry ${args[0]}" failed on the node ${this.name}, whose logs are in ${this.paths.log}:\n${output}`,
        { cause: error },
      );
    }
  }

  #writeConfiguration(): void {
    const resolver = resolvConfForPods() ?? '/etc/resolv.conf';
    const text = existsSync(resolver) ? readTextFileSync(resolver) : '';
    // A DNS server on the loopback address of the machine may answer on its other addresses too.
    const reachable = text.replaceAll(/^nameserver[ \t]+(127\.\S+|::1)\s*$/gm, `nameserver ${this.fabric.gateway(4)}`);
    writeFileSync(this.host.etcFile('resolv.conf'), reachable);
    const engineFile = this.host.etcFile(dockerConfigurationPath.replace('/etc/', ''));
    if (existsSync(engineFile)) return;
    const settings = Object.entries(readDockerSettings()).filter(([name]) => pullSettings.includes(name));
    writeFileSync(engineFile, `${JSON.stringify(Object.fromEntries(settings), null, 2)}\n`, { mode: 0o600 });
  }
}

/** Returns the environment for programs on a node. The caller's Docker engine, kubeconfig and session are not theirs. */
export function nodeEnvironment(): Record<string, string | undefined> {
  const foreign = Object.keys(process.env).filter((name) => /^(SUDO_|DOCKER_|XDG_|DBUS_|NOTIFY_SOCKET$)/.test(name));
  return {
    ...process.env,
    ...Object.fromEntries(foreign.map((name) => [name, undefined])),
    PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`,
    KUBECONFIG: clusterPaths().adminKubeconfig,
  };
}
