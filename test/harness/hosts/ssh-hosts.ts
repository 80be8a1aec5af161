import { appendFileSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkoutRoot, kubectl, programPath } from '../programs.ts';
import { ok, type Result, run } from '../run.ts';
import { eventually } from '../wait.ts';
import { type Host, type Installation, thisCheckout } from './host.ts';
import type { Hosts } from './hosts.ts';

const timeoutMs = 900_000;
const sudoers = `Defaults secure_path="/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
Defaults logfile=/var/log/sudo.log, loglinelen=0, !pam_session
owner ALL=(ALL) NOPASSWD: ALL
`;
const sshd = programPath('sshd/usr');

export const sudoPassword = `it's a "$ecret" \\ für sudo`;

interface Description {
  hosts?: readonly Host[];
  cluster?: object;
  /** Further fields of the HostList. */
  list?: object;
  /** Further fields of hosts, by their names. */
  fields?: Readonly<Record<string, object>>;
}

/** The owner of hosts without Wherry. Each host has Docker, OpenSSH, and the user `owner` who may use sudo. */
export class Owner {
  readonly #hosts: Hosts;
  #hasPassword = false;
  /** The version of Wherry on the owner's machine. */
  installation: Installation = thisCheckout;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  /** Returns the path of a file of the owner. */
  file(name: string): string {
    return join(this.#hosts.folder, name);
  }

  get applyArgs(): string[] {
    return this.argsOf('apply');
  }

  /** Returns the arguments of `wherry` for a subcommand of `hosts`. */
  argsOf(verb: string): string[] {
    return ['hosts', verb, '-f', this.file('hosts.yaml'), `--ssh-config=${this.file('ssh_config')}`];
  }

  async setUp(): Promise<void> {
    const publicKey = await createKey(this.file('key'));
    const lines = [
      'User owner',
      `IdentityFile ${this.file('key')}`,
      'IdentityAgent none',
      `UserKnownHostsFile ${this.file('known_hosts')}`,
    ];
    for (const host of this.#hosts.all) {
      lines.push(`Host ${host.name}`, `HostName ${host.address}`);
      appendFileSync(this.file('known_hosts'), `${host.address} ${await configureSshd(host, publicKey)}`);
      await startSshd(host);
    }
    writeFileSync(this.file('ssh_config'), `${lines.join('\n')}\n`);
    for (const { name } of this.#hosts.all) await eventually(() => this.ssh(name, 'sudo -n true'));
  }

  /** Lets sudo on a host ask for a password every time. `apply` and `remove` pass it from then on. */
  async requirePassword({ virtual }: Host, password = sudoPassword): Promise<void> {
    const hash = (await ok('openssl', ['passwd', '-6', '-stdin'], { input: password })).trim();
    const users = virtual.pathOf('/etc/passwd');
    writeFileSync(
      users,
      readFileSync(users, 'utf8').replace(/^owner:[^:]*/m, () => `owner:${hash}`),
    );
    writeFileSync(virtual.pathOf('/etc/sudoers'), `${sudoers.replace('NOPASSWD: ', '')}Defaults timestamp_timeout=0\n`);
    this.#hasPassword = true;
  }

  /** Writes hosts.yaml. By default it lists all hosts, of which the first three are control planes. */
  describe(
    tarballs: string | string[],
    { hosts = this.#hosts.all, cluster = {}, list = {}, fields = {} }: Description = {},
  ): void {
    const entries = hosts.map(({ name }, index) => ({
      ssh: name,
      role: index < 3 ? 'control-plane' : 'worker',
      ...fields[name],
    }));
    const documents = [
      { kind: 'HostList', tarballs: [tarballs].flat(), hosts: entries, ...list },
      { kind: 'ClusterConfiguration', ...cluster },
    ].map((fields) => JSON.stringify({ apiVersion: 'wherry.io/v1', ...fields }));
    writeFileSync(this.file('hosts.yaml'), documents.join('\n---\n'));
  }

  apply(...flags: string[]): Promise<Result> {
    return this.#run('apply', flags);
  }

  remove(...args: string[]): Promise<Result> {
    return this.#run('remove', args);
  }

  /** The hosts return only if they come from `startRebootingHosts`. */
  reboot(...args: string[]): Promise<Result> {
    if (this.#hosts.all.some(({ systemd }) => systemd === undefined))
      throw new Error('only a host with its own systemd and PID namespace may be rebooted');
    return this.#run('reboot', args);
  }

  async #run(verb: string, args: string[]): Promise<Result> {
    const all = [...this.argsOf(verb), ...args, `--sudo-password-stdin=${this.#hasPassword}`];
    const { wherry, env } = this.installation;
    const result = await run(wherry, all, { timeoutMs, env, input: `${sudoPassword}\n` });
    appendFileSync(this.file('apply.log'), result.stdout + result.stderr);
    return result;
  }

  /** Like `apply`, but the command must succeed. Returns all its output. */
  async applyOk(...flags: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.apply(...flags);
    if (code !== 0) throw new Error(stdout + stderr);
    return stdout + stderr;
  }

  /** Runs a stock kubectl with the kubeconfig that `apply` has written. */
  kubectl(args: string[], input = ''): Promise<string> {
    return ok(kubectl, [`--kubeconfig=${this.file('admin.kubeconfig')}`, ...args], { input });
  }

  ssh(name: string, command: string): Promise<string> {
    return ok('ssh', ['-F', this.file('ssh_config'), name, command], { timeoutMs });
  }
}

/** Builds the tarball of a checkout, and returns its path. */
export async function buildTarball(root: string = checkoutRoot): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'tarball-'));
  await ok(join(root, 'scripts/tarball'), [folder], { timeoutMs, cwd: root });
  return globSync(`${folder}/*.tar.gz`)[0]!;
}

/** Returns the path of a copy of a tarball, in which some files have another content. */
export async function changeTarball(tarball: string, files: Readonly<Record<string, string>>): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'tarball-'));
  const top = join(folder, 'wherry');
  mkdirSync(top);
  await ok('tar', ['-xf', tarball, '-C', top, '--strip-components=1']);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(top, name), content);
  await ok('tar', ['-I', 'gzip -1', '-cf', `${top}.tar.gz`, '-C', folder, 'wherry']);
  return `${top}.tar.gz`;
}

/** Gives a user a home on the host's own disk, because /root belongs to the machine. Returns its path for the tests. */
export async function createHome(host: Host, user: string): Promise<string> {
  const home = `/var/lib/${user}`;
  await host.ok(['install', '--directory', `--owner=${user}`, home]);
  await host.ok(['sed', '-Ei', `/^${user}:/s,[^:]*(:[^:]*)$,${home}\\1,`, '/etc/passwd']);
  return host.virtual.pathOf(home);
}

async function createKey(path: string): Promise<string> {
  await ok('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', path]);
  return readFileSync(`${path}.pub`, 'utf8');
}

/** Starts the sshd that `Owner.setUp` has configured, and restores the other changes that a boot loses. */
export async function startSshd(host: Host): Promise<void> {
  await host.ok(['mkdir', '-p', '/var/lib/local', '/run/sshd']);
  // Virtual hosts share /usr with the machine.
  await host.ok(['mount', '--bind', '/var/lib/local', '/usr/local']);
  await host.ok(['ln', '-s', host.engine.socket, '/run/docker.sock']);
  const env = { LD_LIBRARY_PATH: globSync(`${sshd}/lib/*-linux-gnu`).join(':') };
  await host.ok([`${sshd}/sbin/sshd`, '-E', '/var/log/sshd.log'], { env });
}

/** Returns the public key of the host. */
async function configureSshd(host: Host, authorizedKey: string): Promise<string> {
  const onHost = (path: string): string => host.virtual.pathOf(path);
  mkdirSync(onHost('/etc/ssh'), { recursive: true });
  appendFileSync(onHost('/etc/passwd'), 'owner:*:4242:4242::/:/bin/sh\nsshd:*:4243:4243::/run/sshd:/bin/false\n');
  writeFileSync(onHost('/etc/sudoers'), sudoers);
  writeFileSync(onHost('/etc/ssh/authorized_keys'), authorizedKey);
  // Since OpenSSH 9.8, the server consists of several programs.
  const parts = Object.entries({
    SshdSessionPath: `${sshd}/lib/openssh/sshd-session`,
    SshdAuthPath: `${sshd}/lib/openssh/sshd-auth`,
  });
  const lines = parts.filter(([, path]) => existsSync(path)).map((words) => words.join(' '));
  lines.push('HostKey /etc/ssh/key', 'AuthorizedKeysFile /etc/ssh/authorized_keys', 'PasswordAuthentication no');
  lines.push('Subsystem sftp internal-sftp');
  writeFileSync(onHost('/etc/ssh/sshd_config'), `${lines.join('\n')}\n`);
  return await createKey(onHost('/etc/ssh/key'));
}
