import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { ok } from '../../harness/run.ts';

/** The real apt, with its settings, its state and the files that it installs in a folder. Mirrors are folders too. */
export class PrivateApt {
  readonly root: string = mkdtempSync(join(tmpdir(), 'apt-'));
  readonly env = {
    APT_CONFIG: join(this.root, 'apt.conf'),
    WHERRY_CLIENTS: join(this.root, 'clients'),
    WHERRY_DEBIAN_MIRROR: `file:${this.root}/mirror`,
    WHERRY_DEBIAN_SNAPSHOT: `file:${this.root}/snapshot`,
  };

  constructor() {
    const folders = [
      'etc/apt/apt.conf.d',
      'etc/apt/preferences.d',
      'var/lib/apt/lists',
      'var/cache/apt/archives',
      'var/log/apt',
    ];
    for (const folder of folders) mkdirSync(join(this.root, folder), { recursive: true });
    this.#write('var/lib/dpkg/status', '');
    this.#write('etc/apt/sources.list', `deb [trusted=yes] ${this.env.WHERRY_DEBIAN_MIRROR} sid main\n`);
    this.#write(
      'apt.conf',
      `Dir "${this.root}"; DPkg::Options { "--root=${this.root}"; }; APT::Sandbox::User root;
      Acquire::AllowInsecureRepositories true; APT::Get::AllowUnauthenticated true;\n`,
    );
  }

  /** Makes a package the only one of a suite. Its file /usr/bin/NAME contains its version. */
  async publish(
    archive: 'mirror' | 'snapshot',
    suite: string,
    name: string,
    version: string,
    fields = '',
  ): Promise<void> {
    const arch = (await ok('dpkg', ['--print-architecture'])).trim();
    const control = `Package: ${name}\nVersion: ${version}\nArchitecture: ${arch}\nMaintainer: test\nDescription: test\n${fields}`;
    this.#write(`${name}/DEBIAN/control`, control);
    this.#write(`${name}/usr/bin/${name}`, version);
    await ok('dpkg-deb', ['--build', name], { cwd: this.root });
    const content = readFileSync(join(this.root, `${name}.deb`));
    this.#write(`${archive}/${suite}.deb`, content);
    const index = `${control}Filename: ${suite}.deb\nSize: ${content.length}\nSHA256: ${hash('sha256', content)}\n`;
    const path = `main/binary-${arch}/Packages`;
    this.#write(`${archive}/dists/${suite}/${path}`, index);
    const sums = `SHA256:\n ${hash('sha256', index)} ${index.length} ${path}\n`;
    this.#write(`${archive}/dists/${suite}/Release`, `Codename: ${suite}\nDate: ${new Date(0).toUTCString()}\n${sums}`);
  }

  /** Locks a file as apt does, with fcntl. Returns the function that releases it. */
  async hold(path: string): Promise<() => void> {
    const script =
      'import fcntl, sys; f = open(sys.argv[1], "w"); fcntl.lockf(f, fcntl.LOCK_EX); print(flush=True); input()';
    const holder = spawn('python3', ['-c', script, join(this.root, path)]);
    const release = (): void => void holder.kill();
    onTestFinished(release);
    await once(holder.stdout, 'data');
    return release;
  }

  read(path: string): string {
    return readFileSync(join(this.root, path), 'utf8');
  }

  #write(path: string, content: string | Buffer): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), content);
  }
}
