import { mkdtempSync, rmSync } from 'node:fs';
import { checkoutRoot } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

/** Bundles the programs, so that the tests open the page that users install. */
export async function setup(): Promise<() => void> {
  const folder = mkdtempSync(`${checkoutRoot}node_modules/.bundle-`);
  await ok(`${checkoutRoot}scripts/bundle`, [folder]);
  process.env['WHERRY_DASHBOARD'] = `${folder}/lib/dashboard.mjs`;
  process.env['WHERRY_COMMAND'] ??= `node '${folder}/lib/wherry.mjs'`;
  return () => rmSync(folder, { recursive: true });
}
