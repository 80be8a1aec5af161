import { chmodSync, cpSync, mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundlePrograms, copyDeployFiles } from './bundle.ts';

/** Entry point of `scripts/bundle OUTDIR [x64|arm64]`, which writes the programs, their files and the launcher. */
const [out, arch] = process.argv.slice(2);
if (out === undefined || ![undefined, 'x64', 'arm64'].includes(arch)) {
  process.stderr.write('usage: scripts/bundle OUTDIR [x64|arm64]\n');
  process.exit(2);
}
const folder = (name: string): string => {
  const path = join(resolve(out), name);
  rmSync(path, { recursive: true, force: true });
  mkdirSync(path, { recursive: true });
  return path;
};
const bytes = await bundlePrograms(folder('lib'), { arch });
copyDeployFiles(folder('deploy'));
cpSync(fileURLToPath(new URL('../../../LICENSE', import.meta.url)), join(resolve(out), 'LICENSE'));
const launcher = join(folder('bin'), 'wherry');
cpSync(fileURLToPath(new URL('launcher.sh', import.meta.url)), launcher);
chmodSync(launcher, 0o755);
process.stdout.write(`${out}: ${(bytes / 1e6).toFixed(1)} MB of programs\n`);
