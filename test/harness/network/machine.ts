import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { Daemon } from '../daemon.ts';
import { waitMs } from '../wait.ts';
import { Agent, newPath } from './peer-client.ts';
import type { Ask } from './peer.ts';

/** A network namespace with an agent: a node, a pod or a machine outside of the cluster. */
export class Machine extends Agent {
  /** If set, these are the only programs that later daemons find. */
  programs: readonly string[] | undefined;

  /** @param enter prefix of the agent's command. By default, it creates a namespace that ends with the agent. */
  static open(name: string, enter = ['unshare', '--net']): Promise<Machine> {
    return new Machine(name, enter, newPath(name, 'sock'), { LISTEN: '::' }).started();
  }

  get enter(): string[] {
    return ['nsenter', `--net=/proc/${this.pid}/ns/net`];
  }

  /** Runs a short program that must succeed, and returns its output. */
  run(...command: string[]): string {
    return this.feed('', ...command);
  }

  feed(input: string, ...command: string[]): string {
    const options = { input, encoding: 'utf8', stdio: 'pipe', timeout: waitMs } as const;
    return execFileSync('nsenter', [...this.enter.slice(1), ...command], options);
  }

  ip(...commands: string[]): string {
    return this.feed(`${commands.join('\n')}\n`, 'ip', '-batch', '-');
  }

  /** Changes settings below `net.`, such as `ipv4.ip_forward=1`. */
  sysctl(...settings: string[]): void {
    this.run('sysctl', '-qw', ...settings.map((setting) => `net.${setting}`));
  }

  /** Starts a program with a new log file. */
  startDaemon(name: string, command: readonly string[]): Daemon {
    const path = this.programs ? mkdtempSync('/tmp/programs-') : process.env['PATH']!;
    for (const program of this.programs ?? []) this.run('sh', '-c', `ln -s "$(command -v ${program})" ${path}`);
    return new Daemon(newPath(`${name}-${this.name}`, 'log'), [
      ...this.enter,
      'env',
      `PATH=${path}`,
      ...command,
    ]).start();
  }

  /** Sends bytes to a `counting` server. Returns "<own address as the server sees it> <number of received bytes>". */
  tcp(host: string, more: Partial<Ask> = {}): Promise<string> {
    return this.one({ do: 'ask', protocol: 'tcp', host, port: 80, size: 10, timeoutMs: waitMs, ...more });
  }

  udp(host: string, more: Partial<Ask> = {}): Promise<string> {
    return this.tcp(host, { protocol: 'udp', ...more });
  }
}
