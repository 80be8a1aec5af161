import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployFilePath } from '@wherry/bundle/program-path';
import { beforeEach, describe, expect, test } from 'vitest';
import { damageCases, damages, readTree } from '@wherry/harness/file-damage';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Component, Host } from '../../config/host.ts';
import { encodeNotificationSettings } from '../../config/notification-settings.ts';
import { notificationSettingsPath } from '../../host/files/notification-files.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { hostDaemon } from '../host-daemons.ts';
import type { DaemonManager } from './daemon-manager.ts';
import { systemdManager, unitName, unitText } from './systemd-manager.ts';
import { renderUnit } from './systemd-unit.ts';

const apps = ['apiserver', 'controller-manager', 'kube-proxy', 'kubelet', 'scheduler'];
const hasAnalyze = spawnSync('systemd-analyze', ['--version']).status === 0;

let home: string;
beforeEach(() => {
  home = temporaryFolder();
});

const component = (name: string, ...args: string[]): Component => ({
  name,
  args,
  health: { url: 'http://127.0.0.1:1', path: '/healthz' },
});

const textOf = (app: string, paths = clusterPaths(), command = ['/bin/sh', `/opt/wherry/${app}.mjs`]): string =>
  unitText(paths, { name: app, app, command, health: component(app).health, wanted: true, generation: 1 });

/** Parses a systemd unit to a map of sections, with the values of each key. */
function parseUnit(text: string): Map<string, Map<string, string[]>> {
  const sections = new Map<string, Map<string, string[]>>();
  let section: Map<string, string[]> | undefined;
  for (const line of text.split('\n')) {
    if (line.trim() === '' || /^[#;]/.test(line)) continue;
    const header = /^\[(\w+)\]$/.exec(line)?.[1];
    if (header !== undefined) {
      section = new Map();
      sections.set(header, section);
      continue;
    }
    const [, key, value] = /^(\w+)=(.*)$/.exec(line) ?? expect.fail(`not a line of a unit: ${line}`);
    section?.set(key!, [...(section.get(key!) ?? []), value!.trim()]);
  }
  return sections;
}

describe('the systemd units', () => {
  test('exist for every daemon of a host', () => {
    const timed = ['maintenance', 'notifications'].flatMap((name) => [`${name}.service`, `${name}.timer`]);
    const expected = [...apps.map((app) => `${app}.service`), ...timed];
    expect(readdirSync(deployFilePath('systemd')).toSorted()).toEqual(expected.toSorted());
  });

  test.each(apps)('of the %s always restarts, has restricted permissions, and explains the exceptions', (app) => {
    const text = textOf(app);
    const service = parseUnit(text).get('Service') ?? expect.fail('no [Service]');
    expect(text).not.toMatch(/@[A-Z_]+@/);
    expect([...parseUnit(text).keys()]).toEqual(['Unit', 'Service', 'Install']);
    expect(parseUnit(text).get('Unit')?.get('StartLimitIntervalSec')).toEqual(['0']);
    expect(service.get('Restart')).toEqual(['always']);
    // A delay that grows would stay long for ever.
    expect([service.get('RestartSec'), service.get('RestartSteps')]).toEqual([['2s'], undefined]);
    expect(service.get('SyslogIdentifier')).toEqual([`wherry-${app}`]);
    expect(service.get('WatchdogSec')).toEqual(['3min']);
    // The signs of life come from a child process of the daemon.
    expect(service.get('NotifyAccess')).toEqual(['all']);
    expect(service.get('NoNewPrivileges')).toEqual(['yes']);
    expect(service.get('CapabilityBoundingSet')).toHaveLength(1);
    for (const key of ['RestrictAddressFamilies', 'RestrictNamespaces', 'LimitNOFILE', 'SystemCallArchitectures'])
      expect(service.get(key), key).toBeDefined();
    // V8 needs memory that is writable and executable.
    expect(service.has('MemoryDenyWriteExecute')).toBe(false);
    // systemd combines repeated keys, so a repetition is probably a mistake.
    for (const [key, values] of service)
      if (!['Environment', 'ExecStartPre'].includes(key)) expect(values, key).toHaveLength(1);
  });

  test.each(['apiserver', 'controller-manager', 'scheduler'])('of the %s has no root capabilities', (app) => {
    const service = parseUnit(textOf(app)).get('Service');
    expect(service?.get('CapabilityBoundingSet')).toEqual(['']);
    expect(service?.get('ProtectSystem')).toEqual(['strict']);
    expect(service?.get('PrivateTmp')).toEqual(['yes']);
  });

  test("of the kubelet uses the host's mount namespace, because Docker must see its volumes", () => {
    const keys = [...(parseUnit(textOf('kubelet')).get('Service')?.keys() ?? [])];
    const hiding =
      /^(Protect(System|Home|Kernel|ControlGroups|Proc|Clock|Hostname)|Private|ReadWrite|ReadOnly|Inaccessible|Temporary|Bind|Root|MountFlags|State|Cache|Logs|Runtime)/;
    expect(keys.filter((key) => hiding.test(key))).toEqual([]);
  });

  test('of the kubelet allows the mount namespaces in which a shutdown cancels requests to an NFS server', () => {
    expect(parseUnit(textOf('kubelet')).get('Service')?.get('RestrictNamespaces')).toEqual(['net mnt']);
  });

  test("hide home directories unless the cluster's files are in one", () => {
    expect(parseUnit(textOf('apiserver')).get('Service')?.get('ProtectHome')).toEqual(['yes']);
    const own = clusterPaths('/root/my cluster');
    const service = parseUnit(textOf('apiserver', own)).get('Service');
    expect(service?.get('ProtectHome')).toEqual(['no']);
  });

  test.each([
    { command: ['/home/me/wherry/node', '/home/me/wherry/main.ts'], protectHome: 'read-only', privateTmp: 'yes' },
    { command: ['/home/me/.nvm/node', '/opt/wherry/main.ts'], protectHome: 'read-only', privateTmp: 'yes' },
    { command: ['/bin/node', '/opt/main.ts', '--config=/home/a.yaml'], protectHome: 'read-only', privateTmp: 'yes' },
    { command: ['/bin/node', '/tmp/wherry/main.ts'], protectHome: 'yes', privateTmp: 'no' },
  ])('do not hide the files of $command', ({ command, protectHome, privateTmp }) => {
    for (const app of apps.filter((name) => name !== 'kubelet')) {
      const service = parseUnit(textOf(app, clusterPaths(), command)).get('Service');
      expect([service?.get('ProtectHome'), service?.get('PrivateTmp')]).toEqual([[protectHome], [privateTmp]]);
      expect(service?.get('CapabilityBoundingSet')?.[0]).toContain('CAP_DAC_READ_SEARCH');
    }
  });

  /** Returns a setting of the unit that a control plane gets for a daemon. */
  function settingOf(app: string, key: string, ...flags: string[]): string | undefined {
    const cluster = defaultClusterConfiguration();
    const host = { role: 'control-plane', nodeName: 'a', nodeIp: '192.0.2.1', cluster } as Host;
    const command = ['/bin/node', 'main.ts', ...hostDaemon(clusterPaths(), host, app).args, ...flags];
    return parseUnit(textOf(app, clusterPaths(), command))
      .get('Service')
      ?.get(key)
      ?.join(' ');
  }

  test.each([
    ['apiserver', '-/var/lib/wherry/apiserver -/var/log/wherry/audit'],
    ['controller-manager', '-/var/lib/wherry/controller-manager'],
    ['scheduler', '-/var/lib/wherry/scheduler'],
    ['kube-proxy', '-/run/xtables.lock -/var/lib/wherry/kube-proxy'],
  ])('let the %s write only its own state and logs', (app, writable) => {
    expect(settingOf(app, 'ReadWritePaths')).toBe(writable);
    expect(settingOf(app, 'ReadWritePaths', '--log-file=/logs/a')).toBe(`${writable} -/logs`);
    expect(settingOf(app, 'ExecStartPre', '--log-file=/logs/a')).toMatch(/mkdir -p .* \/logs/);
    writeFileSync(join(home, 'flags.yaml'), 'logFile: /logs/a');
    expect(settingOf(app, 'ReadWritePaths', `--config=${home}/flags.yaml`)).toBe(`${writable} -/logs`);
  });

  test('let the apiserver write backups, and create the folder, which the confined daemon cannot', () => {
    const flags = ['--backup-interval=1h', '--backup-dir=/mnt/a b'];
    expect(settingOf('apiserver', 'ReadWritePaths', ...flags)).toContain('"-/mnt/a b"');
    expect(settingOf('apiserver', 'ExecStartPre', ...flags)).toContain('/mnt');
    expect(settingOf('apiserver', 'ExecStartPre', '--backup-interval=1h')).toContain('/var/lib/wherry/backups');
  });

  test.each([
    ['kubelet', 'grow a mounted ext4', 'CAP_SYS_RESOURCE', []],
    ['kube-proxy', 'serve health checks on low node ports', 'CAP_NET_BIND_SERVICE', []],
    ['scheduler', 'listen on a low port', 'CAP_NET_BIND_SERVICE', ['--secure-port=443']],
  ])('let the %s %s', (app, _, capability, flags) => {
    expect(settingOf(app, 'CapabilityBoundingSet', ...flags)).toContain(capability);
  });

  test('quote characters with a special meaning for systemd', () => {
    const facts = {
      home: '/h%',
      command: ['/bin/node', '--a=$HOME', '--b=x y', '--c=50%', String.raw`--d="q"\ `],
      environment: { A: 'b c' },
    };
    expect(renderUnit('@EXEC_START@', facts)).toBe(
      String.raw`/bin/node "--a=$$HOME" "--b=x y" --c=50%% "--d=\"q\"\\ "`,
    );
    expect(renderUnit('@ENVIRONMENT@ @HOME@', facts)).toBe('Environment="A=b c" /h%%');
    expect(() => renderUnit('@NOBODY@', facts)).toThrow('unknown placeholder @NOBODY@');
    expect(() => renderUnit('@EXEC_START@', { ...facts, command: ['a\nb'] })).toThrow(
      'cannot be written to a unit file',
    );
  });

  test.skipIf(!hasAnalyze)('pass systemd-analyze verify without warnings', () => {
    const paths = clusterPaths('/srv/a b');
    // Units of other packages are not installed on the test machine.
    const texts = apps.map((app) => [app, textOf(app, paths).replaceAll(/^(Wants|After)=.*$/gm, '')] as const);
    expect(verify(texts.map(([app, text]) => [unitName(paths, app), text]))).toBe('');
    const wrong = texts[0]![1].replace('ProtectSystem=strict', 'ProtectSystem=strictly\nNonsense=1');
    expect(verify([['wrong.service', wrong]])).toMatch(/strictly[^]*Nonsense/);
  });

  function verify(units: [name: string, text: string][]): string {
    for (const [name, text] of units) writeFileSync(join(home, name), text);
    const files = units.map(([name]) => join(home, name));
    const { stdout, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', '--recursive-errors=no', ...files], {
      encoding: 'utf8',
      env: { ...process.env, SYSTEMD_UNIT_PATH: `${home}:/lib/systemd/system`, SYSTEMD_LOG_LEVEL: 'info' },
    });
    return `${stdout}${stderr}`;
  }
});

describe('daemons as systemd units', () => {
  let paths: ClusterPaths;
  let calls: string[];
  let active: Set<string>;
  let services: DaemonManager;
  const folder = (): string => join(home, 'units');

  beforeEach(() => {
    paths = clusterPaths(home);
    calls = [];
    active = new Set();
    mkdirSync(folder());
    services = systemdManager(paths, {
      unitFolder: folder(),
      run: (program, args) => Promise.resolve(fake(program, args)),
    });
  });

  /** Fake systemctl with the subcommands that the code uses. It records calls that change something. */
  function fake(program: string, args: readonly string[]): string {
    const [verb = '', ...rest] = args;
    const unit = rest.at(-1) ?? '';
    if (program === 'journalctl') return 'one\ntwo\n';
    if (verb === 'show') {
      const running = active.has(rest[0]!);
      return `ActiveState=${running ? 'active' : 'inactive'}\nSubState=${running ? 'running' : 'dead'}\nMainPID=${running ? process.pid : 0}\nNRestarts=3\n`;
    }
    calls.push([verb, ...rest].join(' '));
    if (verb === 'restart') {
      if (!existsSync(join(folder(), unit))) throw new Error(`Unit ${unit} not found.`);
      active.add(unit);
    }
    if (verb === 'disable') active.delete(unit);
    return '';
  }

  test('are enabled, started, and restarted only if a flag changes', async () => {
    const unit = unitName(paths, 'kubelet');
    expect(await services.ensure(component('kubelet'))).toBe('started');
    expect(calls).toEqual(['daemon-reload', `enable ${unit}`, `restart ${unit}`]);
    calls.length = 0;
    expect(await services.ensure(component('kubelet'))).toBe('already running');
    expect(calls).toEqual([`enable ${unit}`]);
    expect(await services.ensure(component('kubelet', '--v=4'))).toBe('restarted');
    expect(readFileSync(join(folder(), unit), 'utf8')).toContain(' --v=4\n');
    // systemd warns about other modes.
    expect(statSync(join(folder(), unit)).mode & 0o777).toBe(0o644);
    expect(await services.list()).toMatchObject([{ name: 'kubelet', state: 'running', pid: process.pid, restarts: 3 }]);
    expect(await services.logTail('kubelet')).toBe('one\ntwo');
  });

  test('remain stopped until they are started again, and leave no files when they are removed', async () => {
    await services.ensure(component('kubelet'));
    expect(await services.stop('kubelet')).toBe(true);
    expect(await services.stop('kubelet')).toBe(false);
    expect(await services.list()).toMatchObject([{ name: 'kubelet', state: 'stopped' }]);
    expect(await services.restart('kubelet')).toBe(true);
    expect(await services.restart('nobody')).toBe(false);
    await services.remove('kubelet');
    await services.remove('kubelet');
    expect(readdirSync(folder())).toEqual([]);
    expect(await services.list()).toEqual([]);
    expect(calls.slice(-3)).toEqual([
      `disable --now ${unitName(paths, 'kubelet')}`,
      'stop wherry.slice',
      'daemon-reload',
    ]);
  });

  test('keep their slice while another daemon is in it', async () => {
    await services.ensure(component('kubelet'));
    await services.ensure(component('apiserver'));
    await services.remove('kubelet');
    expect(calls).not.toContain('stop wherry.slice');
  });

  test('can be stopped although the disk with their service files is lost', async () => {
    await services.ensure(component('apiserver'));
    rmSync(paths.state, { recursive: true });
    expect([await services.stop('apiserver'), active.size]).toEqual([true, 0]);
  });

  test('are maintained by a timer, which leaves no files either', async () => {
    const service = unitName(paths, 'maintenance');
    const timer = service.replace('.service', '.timer');
    await services.scheduleMaintenance();
    expect(calls).toEqual(['daemon-reload', `enable --now ${timer}`]);
    expect(readFileSync(join(folder(), service), 'utf8')).toContain(`maintain-if-due.ts --home=${home}\n`);
    await services.endMaintenance();
    await services.endMaintenance();
    expect(calls.slice(2)).toEqual([`disable --now ${timer}`, `stop ${service}`, 'daemon-reload']);
    expect(readdirSync(folder())).toEqual([]);
  });

  test('have a second timer while the host has settings for notifications', async () => {
    const timer = join(folder(), unitName(paths, 'notifications').replace('.service', '.timer'));
    const enable = () =>
      writeFileSync(notificationSettingsPath(paths), encodeNotificationSettings({ url: 'http://a/b', interval: '1m' }));
    enable();
    await services.scheduleMaintenance();
    expect(readFileSync(timer, 'utf8')).toContain('OnUnitInactiveSec=60000ms\n');
    rmSync(notificationSettingsPath(paths));
    await services.scheduleNotifications();
    expect(readdirSync(folder()).join()).not.toContain('notifications');
    enable();
    await services.scheduleNotifications();
    await services.endMaintenance();
    expect(readdirSync(folder())).toEqual([]);
  });

  const units = ['kubelet.service', 'maintenance.service', 'maintenance.timer'];
  test.each(damageCases(units))('are repaired, and can be removed, if %s is %s', async (unit, damage) => {
    await services.ensure(component('kubelet'));
    await services.scheduleMaintenance();
    const before = readTree(folder());
    const path = join(folder(), Object.keys(before).find((name) => name.endsWith(unit))!);
    damages[damage](path);
    const found = services.findDamagedUnits!();
    expect(found).toMatchObject([{ files: [path] }]);
    await found[0]!.rebuild!(new Date());
    expect(readTree(folder())).toEqual(before);
    damages[damage](path);
    await services.endMaintenance();
    await services.remove('kubelet');
    expect([readdirSync(folder()), active.size]).toEqual([[], 0]);
  });

  test('have a short name for the default home folder, and a unique one for others', () => {
    expect(unitName(clusterPaths(), 'kubelet')).toBe('wherry-kubelet.service');
    expect(unitName(clusterPaths('/a'), 'kubelet')).toMatch(/^wherry-[0-9a-f]{8}-kubelet\.service$/);
    expect(unitName(clusterPaths('/a'), 'kubelet')).not.toBe(unitName(clusterPaths('/b'), 'kubelet'));
  });
});
