import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { poll } from '@wherry/basics';
import { signalProcess } from '../../../apps/wherry/src/host/processes/proc.ts';
import type { Host } from './host.ts';
import { type Hosts, reserveHosts } from './hosts.ts';
import { start } from '../run.ts';
import { LoopDisk } from './loop-disk.ts';

/** The fate of files that were not flushed. They are empty if the file system has written its journal in time. */
export type Loss = 'missing files' | 'empty files';

/** Starts hosts that have all their files on a loop disk each. */
export async function startHostsOnLoopDisks(count: number): Promise<Hosts> {
  const hosts = reserveHosts(count);
  for (const { folder } of hosts.all) await new LoopDisk(folder).create();
  await hosts.start();
  return hosts;
}

/** Removes the hosts with their disks, and keeps their journals for the report of a failure. */
export async function removeHosts(hosts: Hosts): Promise<void> {
  for (const { folder, name } of hosts.all) {
    const journal = join(folder, 'journal.log');
    if (existsSync(journal)) cpSync(journal, join(hosts.folder, `${name}.log`));
  }
  await hosts[Symbol.asyncDispose]();
}

/** Cuts the power of all given hosts at once, and boots them again. */
export async function cutPower(hosts: readonly Host[], loss: Loss): Promise<void> {
  // The processes must not react to the failing disk. Their end must wait, because an unmount would flush it.
  for (const pid of hosts.flatMap(({ virtual }) => virtual.cgroup.processes())) signalProcess(pid, 'SIGSTOP');
  for (const { folder } of hosts) {
    if (loss === 'empty files') writeFileSync(join(folder, 'journal-commit'), 'now', { flush: true });
    await new LoopDisk(folder).shutDown();
  }
  for (const host of hosts) await host.virtual.cgroup.remove();
  for (const host of hosts) await boot(host);
}

/** Runs `wherry`, and cuts the power when its output matches, or when a condition holds. */
export async function cutPowerDuring(host: Host, args: string[], moment: RegExp | (() => boolean)): Promise<void> {
  const [program, ...words] = [...host.enter, host.installation.wherry, ...args, `--home=${host.home}`];
  const { child, output, exited } = start(program!, words, host.environment);
  const hasCome = moment instanceof RegExp ? () => moment.test(output()) : moment;
  await poll(() => hasCome() || child.exitCode !== null, { timeoutMs: 280_000, intervalMs: 2 });
  if (!hasCome()) throw new Error(`the moment of the power cut did not come:\n${output()}`);
  await cutPower([host], 'empty files');
  if ((await exited) === 0) throw new Error(`the command ended before the power cut:\n${output()}`);
}

async function boot(host: Host): Promise<void> {
  const disk = new LoopDisk(host.folder);
  await disk.unmount();
  await disk.mount();
  await host.reboot(async () => {
    if (host.containerd !== undefined) {
      // A real host has this folder in memory.
      rmSync(join(host.containerd.folder, 'state'), { recursive: true, force: true });
      await host.useContainerd(host.containerd.name);
    }
    await host.startServices();
  });
}
