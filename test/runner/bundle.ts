import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { checkoutRoot, installedBundle } from '../harness/programs.ts';

let built: string | undefined;

/** Builds the bundle at the first call, and returns its folder below `parent`. The folder is removed with this process. */
export function bundleOfThisRun(parent: string): string {
  if (built !== undefined) return built;
  const folder = mkdtempSync(resolve(parent, 'bundle-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  execFileSync(`${checkoutRoot}scripts/bundle`, [folder]);
  built = folder;
  return folder;
}

/** vitest calls this in the sandbox of a suite with `isBundled`. As in the tarball, Node is beside the launcher. */
export function setup(): void {
  const source = process.env['WHERRY_BUNDLE'];
  // Without scripts/test or without a sandbox, the tests start the sources.
  if (!source || !installedBundle) return;
  mkdirSync(installedBundle, { recursive: true });
  cpSync(source, installedBundle, { recursive: true });
  const node = join(installedBundle, 'bin/node');
  if (!existsSync(node)) symlinkSync(process.execPath, node);
}
