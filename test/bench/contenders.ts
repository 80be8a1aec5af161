import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot } from '../harness/programs.ts';
import { releasedVersion } from '../harness/released.ts';
import { ok } from '../harness/run.ts';
import type { Row } from './report.ts';

/** The programs of a control plane that is measured. */
export interface Contender {
  readonly name: string;
  readonly isUpstream?: true;
  /** The folder of Wherry's bundle. */
  readonly installation?: string;
}

/** Returns this version, and then upstream and a released version, if WHERRY_UPSTREAM and WHERRY_RELEASED name them. */
export async function installContenders(parts: AsyncDisposableStack): Promise<Contender[]> {
  const { WHERRY_UPSTREAM: upstream, WHERRY_RELEASED: commit } = process.env;
  // Users have no further authorities, which take memory in each process.
  delete process.env['NODE_EXTRA_CA_CERTS'];
  const contenders: Contender[] = [{ name: 'Wherry', installation: await installBundle(checkoutRoot, parts) }];
  if (upstream) contenders.push({ name: 'upstream', isUpstream: true });
  if (commit) contenders.push({ name: commit, installation: await installBundle(releasedVersion().root, parts) });
  return contenders;
}

/** Returns the titles of the cells of `compareSamples`. */
export function columnsOf(contenders: readonly Contender[]): Row {
  return contenders.flatMap(({ name, isUpstream }, index) => {
    if (index === 0) return [name];
    // Only a column named `ratio` counts for the comparisons over all runs.
    return [name, isUpstream ? 'ratio' : 'gain'];
  });
}

/** As in the packages, the bundle has its own Node. Its daemons therefore share no memory with other programs. */
async function installBundle(checkout: string, parts: AsyncDisposableStack): Promise<string> {
  const folder = mkdtempSync('/var/tmp/wherry-bench-bundle-');
  parts.defer(() => rmSync(folder, { recursive: true, force: true }));
  await ok(join(checkout, 'scripts/bundle'), [folder]);
  cpSync(process.execPath, join(folder, 'bin/node'));
  return folder;
}
