import { cpSync, mkdirSync, mkdtempSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { checkoutRoot } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

const arch = process.arch === 'x64' ? 'amd64' : process.arch;
let cwd: string;

beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'older-package-'));
  for (const folder of ['usr', 'work', 'state/dpkg', 'state/wherry/services'])
    mkdirSync(join(cwd, folder), { recursive: true });
});

/** Runs a command whose changes to /usr and /var/lib go to the folder of the test. */
function onHost(command: string): Promise<string> {
  const mounts =
    'mount -t overlay -o lowerdir=/usr,upperdir=usr,workdir=work overlay /usr; mount --bind state /var/lib';
  return ok('unshare', ['--mount', 'sh', '-ec', `${mounts}; ${command}`], { cwd });
}

/** Builds a tarball with the real installer and no programs. */
async function buildTarball(version: string, formats = 'store=2'): Promise<string> {
  const files = {
    version,
    build: 'abc',
    arch,
    formats,
    'bin/node': '',
    'bin/wherry': '#!/bin/sh',
    'lib/wherry.mjs': '',
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, version, name)), { recursive: true });
    writeFileSync(join(cwd, version, name), `${text}\n`, { mode: 0o755 });
  }
  cpSync(`${checkoutRoot}deploy/install.sh`, join(cwd, version, 'install.sh'));
  await ok('tar', ['-czf', `${version}.tar.gz`, version], { cwd });
  return `${version}.tar.gz`;
}

async function installPackage(version: string): Promise<string> {
  await ok(`${checkoutRoot}deploy/debian/build`, [await buildTarball(version)], { cwd });
  return onHost(`dpkg --force-depends --install wherry_${version}_${arch}.deb`);
}

async function installTarball(version: string, prefix = '/usr', formats?: string): Promise<string> {
  return onHost(`${version}/install.sh --prefix ${prefix} ${await buildTarball(version, formats)}`);
}

function startDaemons(version: string, prefix = '/usr'): void {
  writeFileSync(join(cwd, 'state/wherry/services/kubelet.json'), `${prefix}/lib/wherry/${version}-abc/bin/node`);
}

const current = (): string => readlinkSync(join(cwd, 'usr/lib/wherry/current'));

test.each(['0.9.0', '0.9.1', '0.10.0-rc.1'])(
  'the package %s leaves the newer version of a tarball alone',
  async (version) => {
    await installPackage('0.9.0');
    await installTarball('0.10.0');
    startDaemons('0.10.0');
    const output = await installPackage(version);
    expect(current()).toBe('0.10.0-abc');
    expect(output).not.toContain('upgrade');
    expect(await onHost(/^ {2}\/usr.*/m.exec(output)![0])).toContain('downgrade');
    expect(current()).toBe(`${version}-abc`);
  },
);

test.each([installPackage, installTarball])('%o goes forward and back, and names the direction', async (install) => {
  await install('0.9.0');
  startDaemons('0.9.0');
  expect(await install('0.10.0')).toContain('run "wherry upgrade" to upgrade them');
  startDaemons('0.10.0');
  expect(await install('0.9.0')).toContain('run the newer version 0.10.0-abc; "wherry upgrade" would downgrade them');
  expect(current()).toBe('0.9.0-abc');
});

test.each([installPackage, installTarball])('%o advises init or join only without daemons', async (install) => {
  expect(await install('0.9.0')).toContain('wherry init');
  startDaemons('0.9.0');
  expect(await install('0.9.0')).not.toContain('wherry init');
});

test('an upgrade warns if the host lacks rsync', async () => {
  await installPackage('0.9.0');
  startDaemons('0.9.0');
  expect(await installPackage('0.10.0')).not.toContain('rsync');
  await onHost('rm /usr/bin/rsync');
  expect(await installPackage('0.11.0')).toMatch(/^warning: rsync is missing.*"wherry doctor --install-missing"/m);
});

test('a downgrade to other formats is not offered, and the printed command undoes the installation', async () => {
  await installTarball('0.10.0', '/usr', 'store=3');
  startDaemons('0.10.0');
  const output = await installTarball('0.9.0');
  expect(output).toContain('only a backup');
  await onHost(/^ {2}\/usr.*/m.exec(output)![0]);
  expect(current()).toBe('0.10.0-abc');
});

test('the package does not offer to replace a newer tarball in /usr/local', async () => {
  await installTarball('0.10.0', '/usr/local');
  startDaemons('0.10.0', '/usr/local');
  expect(await installPackage('0.9.0')).not.toContain('wherry upgrade');
  expect(await installPackage('0.10.0')).toContain('/usr/bin/wherry upgrade');
});

test('the package takes its maintainer from package.json, and a missing home page from the workflow', async () => {
  const manifest = readFileSync(`${checkoutRoot}package.json`, 'utf8');
  const { author, homepage } = JSON.parse(manifest) as { author: string; homepage?: string };
  const env = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'owner/name' };
  await ok(`${checkoutRoot}deploy/debian/build`, [await buildTarball('0.9.0')], { cwd, env });
  const fields = await ok('dpkg-deb', ['--field', `wherry_0.9.0_${arch}.deb`, 'Maintainer', 'Homepage'], { cwd });
  expect(fields).toBe(`Maintainer: ${author}\nHomepage: ${homepage ?? 'https://git.example/owner/name'}\n`);
});
