import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { checkoutRoot } from '../harness/programs.ts';
import { ok } from '../harness/run.ts';
import { homeOf, nodeFolder, prefix, userName } from './accounts.ts';

const work = '/tmp/package';
const timeoutMs = 900_000;

/** vitest calls this once in the sandbox. It installs the npm package, and creates the ordinary user. */
export async function setup(): Promise<void> {
  const tarball = await pack();
  // Only root may be able to read the checkout with the pinned Node.
  mkdirSync(nodeFolder, { recursive: true });
  copyFileSync(process.execPath, `${nodeFolder}/node`);
  await npm(work, 'install', '--global', `--prefix=${prefix}`, '--legacy-peer-deps', '--ignore-scripts', tarball);
  await createAccounts();
}

/** Packs an overlay of the checkout, because the suite `package` may be writing dist/ at the same time. */
async function pack(): Promise<string> {
  const checkout = `${work}/checkout`;
  for (const name of ['checkout', 'upper', 'work']) mkdirSync(`${work}/${name}`, { recursive: true });
  // This device is a whiteout, which hides the dist/ of the checkout.
  await ok('mknod', [`${work}/upper/dist`, 'c', '0', '0']);
  const layers = `lowerdir=${checkoutRoot},upperdir=${work}/upper,workdir=${work}/work`;
  await ok('mount', ['-t', 'overlay', '-o', layers, 'overlay', checkout]);
  // The sandbox reaches no registry, so the tarball brings the dependencies along.
  const manifest = JSON.parse(readFileSync(`${checkout}/package.json`, 'utf8')) as object;
  writeFileSync(`${checkout}/package.json`, JSON.stringify({ ...manifest, bundleDependencies: true }));
  const output = await npm(checkout, 'pack', `--pack-destination=${work}`);
  await ok('umount', ['--lazy', checkout]);
  return `${work}/${output.trim().split('\n').at(-1)}`;
}

async function createAccounts(): Promise<void> {
  // sudo takes root's HOME from this file.
  const passwd = readFileSync('/etc/passwd', 'utf8');
  writeFileSync('/etc/passwd', passwd.replace(/^(root:(?:[^:]*:){4})[^:]*/m, `$1${homeOf('root')}`));
  // The sandbox has no /etc/shadow, without which PAM rejects all accounts.
  await ok('pwconv', []);
  await ok('useradd', ['--no-create-home', '--no-log-init', `--home-dir=${homeOf('user')}`, userName]);
  const rules = [
    'Defaults env_reset',
    // Without this variable, `settings edit` would wait in vi.
    'Defaults env_keep=EDITOR',
    'Defaults secure_path="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"',
    `root, ${userName} ALL=(ALL) NOPASSWD: ALL`,
  ];
  writeFileSync('/etc/sudoers', `${rules.join('\n')}\n`);
}

function npm(cwd: string, ...args: string[]): Promise<string> {
  return ok('npm', [...args, '--offline', '--no-audit', '--no-fund', '--loglevel=error'], { cwd, timeoutMs });
}
