import { CliError } from '@wherry/command-line';
import type { Component } from '../../config/host.ts';

/** Starts a daemon with exactly these flags, and waits until it is healthy. */
export type RunDaemon = (component: Component) => Promise<void>;

/**
 * Restarts the daemons whose flags differ, one after another. If one does not become healthy, all of them get their old
 * flags back.
 * @param before daemons with their current flags, in start order
 * @returns the names of the restarted daemons
 * @throws {CliError} if the new flags do not work
 */
export async function replaceDaemons(
  before: readonly Component[],
  after: readonly Component[],
  run: RunDaemon,
): Promise<string[]> {
  const changed = changedDaemons(before, after);
  const replaced: Component[] = [];
  for (const component of changed) {
    replaced.push(component);
    try {
      await run(component);
    } catch (error) {
      await restoreDaemons(before, replaced, run, error as Error);
      throw new CliError(
        `${component.name} does not work with these settings, so nothing was changed: ${(error as Error).message}`,
      );
    }
  }
  return changed.map(({ name }) => name);
}

export function changedDaemons(before: readonly Component[], after: readonly Component[]): Component[] {
  const flags = new Map(before.map(({ name, args }) => [name, JSON.stringify(args)]));
  return after.filter(({ name, args }) => flags.get(name) !== JSON.stringify(args));
}

async function restoreDaemons(
  before: readonly Component[],
  replaced: readonly Component[],
  run: RunDaemon,
  reason: Error,
): Promise<void> {
  for (const { name } of replaced.toReversed()) {
    const old = before.find((component) => component.name === name);
    try {
      if (old !== undefined) await run(old);
    } catch (error) {
      throw new CliError(
        `${name} works neither with the new settings nor with the old ones: ${(error as Error).message}\nThe new ones failed with: ${reason.message}`,
      );
    }
  }
}
