import { createHash } from 'node:crypto';
import { existsSync, globSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { flushFolder, runProgram, writeFileAtomicallySync } from '@wherry/basics';
import { deployFilePath, programPath } from '@wherry/bundle/program-path';
import { checkEnvironment, checkIntervalMs, hasNotifications } from '../../host/files/notification-files.ts';
import type { Damage } from '../../host/files/record-file.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { formatLogLine } from '../../host/processes/log-line.ts';
import { readFileIfExists, startTimeOf } from '../../host/processes/proc.ts';
import { daemonEnvironment, homeArgs, wherryCommandLine } from '../../host/processes/processes.ts';
import {
  readServiceFile,
  readServiceFiles,
  removeServiceFile,
  type ServiceFile,
  serviceFileFor,
  writeServiceFile,
} from '../service-files.ts';
import { type DaemonManager, type DaemonState, alreadyRunning } from './daemon-manager.ts';
import { renderUnit, type UnitFacts } from './systemd-unit.ts';

/** Time limit for systemctl, which waits up to 15 s for a daemon to stop. */
const timeoutMs = 60_000;

/** Access to systemd, which tests replace. */
export interface SystemdHost {
  /** Folder for the administrator's units. */
  unitFolder: string;
  /** Runs a program of systemd and returns its output. Throws an error if the exit code is not 0. */
  run(program: 'systemctl' | 'journalctl', args: readonly string[]): Promise<string>;
}

export const hostSystemd: SystemdHost = {
  unitFolder: '/etc/systemd/system',
  async run(program, args) {
    const output = await runProgram(program, args, { timeoutMs });
    // systemd does not flush the links that start units at a boot. It removes their folder with the last link.
    if (args[0] === 'enable' || args[0] === 'disable')
      for (const name of ['.', ...globSync('{multi-user,timers}.target.wants', { cwd: this.unitFolder })])
        await flushFolder(join(this.unitFolder, name));
    return output;
  },
};

/** Manages daemons as systemd units, which are created from the templates in deploy/systemd. */
export function systemdManager(paths: ClusterPaths, host: SystemdHost = hostSystemd): DaemonManager {
  const systemctl = (...args: string[]): Promise<string> => host.run('systemctl', args);
  const unitFile = (name: string): string => join(host.unitFolder, unitName(paths, name));
  const properties = async (name: string): Promise<Record<string, string>> => {
    const propertyFlags = ['ActiveState', 'SubState', 'MainPID', 'NRestarts'].map(
      (property) => `--property=${property}`,
    );
    const text = await systemctl('show', unitName(paths, name), ...propertyFlags);
    return Object.fromEntries(text.split('\n').map((line) => line.split('=', 2) as [string, string]));
  };
  const isActive = async (name: string): Promise<boolean> =>
    ['active', 'activating', 'reloading'].includes((await properties(name))['ActiveState'] ?? '');
  const write = async (service: ServiceFile): Promise<'same' | 'changed'> => {
    writeServiceFile(paths, service);
    const text = unitText(paths, service);
    if (readFileIfExists(unitFile(service.name)) === text) return 'same';
    mkdirSync(host.unitFolder, { recursive: true });
    await writeUnits(host, [daemonUnit(paths, service)]);
    return 'changed';
  };
  return {
    kind: 'systemd',
    ensure: async (component) => {
      const service = serviceFileFor(component, readServiceFile(paths, component.name));
      const active = await isActive(service.name);
      const written = await write(service);
      const unit = unitName(paths, service.name);
      await systemctl('enable', unit);
      if (active && written === 'same') return alreadyRunning;
      // `restart` also ends the delay after a failure.
      await systemctl('restart', unit);
      return active ? 'restarted' : 'started';
    },
    restart: async (name) => {
      const service = readServiceFile(paths, name);
      if (!service) return false;
      await write(serviceFileFor({ ...service, args: service.command.slice(2) }, service));
      await systemctl('enable', unitName(paths, name));
      await systemctl('restart', unitName(paths, name));
      return true;
    },
    // systemd itself is not replaced by an upgrade of Wherry.
    replaceSupervisor: () => Promise.resolve(),
    ...maintenanceTimers(paths, host),
    stop: async (name) => {
      const service = readServiceFile(paths, name);
      // The unit outlives a lost disk, which has the service file.
      if (!service && !existsSync(unitFile(name))) return false;
      const active = await isActive(name);
      if (service) writeServiceFile(paths, { ...service, wanted: false });
      await systemctl('disable', '--now', unitName(paths, name));
      return active;
    },
    findDamagedUnits: () => findDamagedUnits(paths, host),
    remove: (name) => removeUnit(paths, host, name),
    list: async (names) => {
      const services = readServiceFiles(paths, names);
      return await Promise.all(services.map(async (service) => serviceState(service, await properties(service.name))));
    },
    findUnit: async (component) => {
      if (!existsSync(unitFile(component.name))) return undefined;
      return serviceState(serviceFileFor(component, undefined), await properties(component.name));
    },
    logTail: async (name, lines = 15) => {
      const args = [`--unit=${unitName(paths, name)}`, `--lines=${lines}`, '--no-pager', '--output=cat'];
      return (await host.run('journalctl', args)).trimEnd().split('\n').map(formatLogLine).join('\n');
    },
  };
}

interface Unit {
  name: string;
  text: string;
  isEnabled: boolean;
}

type TimedUnits = [service: Unit, timer: Unit];

function maintenanceTimers(
  paths: ClusterPaths,
  host: SystemdHost,
): Pick<DaemonManager, 'scheduleMaintenance' | 'scheduleNotifications' | 'endMaintenance'> {
  const pathOf = ({ name }: Unit): string => join(host.unitFolder, name);
  const start = async (units: TimedUnits): Promise<void> => {
    await writeUnits(host, units);
    await host.run('systemctl', ['enable', '--now', units[1].name]);
  };
  const end = async (units: TimedUnits): Promise<void> => {
    if (!units.some((unit) => existsSync(pathOf(unit)))) return;
    if (units.some((unit) => unitProblem(host, unit) !== undefined)) await writeUnits(host, units);
    const [service, timer] = units;
    await host.run('systemctl', ['disable', '--now', timer.name]);
    await host.run('systemctl', ['stop', service.name]);
    for (const unit of units) rmSync(pathOf(unit));
    await host.run('systemctl', ['daemon-reload']);
  };
  const scheduleNotifications = (): Promise<void> => (hasNotifications(paths) ? start : end)(notificationUnits(paths));
  return {
    scheduleNotifications,
    scheduleMaintenance: async () => {
      await start(maintenanceUnits(paths));
      await scheduleNotifications();
    },
    endMaintenance: async () => {
      await end(maintenanceUnits(paths));
      await end(notificationUnits(paths));
    },
  };
}

function maintenanceUnits(paths: ClusterPaths): TimedUnits {
  const command = [process.execPath, programPath('maintain-if-due'), ...homeArgs(paths)];
  return timedUnits(paths, 'maintenance', { command, environment: {} });
}

/** The checks have units of their own, so that neither a long backup nor a silent receiver delays the other. */
function notificationUnits(paths: ClusterPaths): TimedUnits {
  const command = wherryCommandLine(paths, 'notifications', 'check');
  return timedUnits(paths, 'notifications', {
    command,
    environment: checkEnvironment(paths),
    intervalMs: checkIntervalMs(paths),
  });
}

function timedUnits(paths: ClusterPaths, name: string, given: Omit<UnitFacts, 'home'>): TimedUnits {
  const facts = { home: paths.home, ...given };
  const unit = (kind: 'service' | 'timer'): Unit => ({
    name: unitName(paths, name).replace(/service$/, kind),
    text: renderUnit(readFileSync(join(deployFilePath('systemd'), `${name}.${kind}`), 'utf8'), facts),
    isEnabled: kind === 'timer',
  });
  return [unit('service'), unit('timer')];
}

function daemonUnit(paths: ClusterPaths, service: ServiceFile): Unit {
  return { name: unitName(paths, service.name), text: unitText(paths, service), isEnabled: service.wanted };
}

async function removeUnit(paths: ClusterPaths, host: SystemdHost, name: string): Promise<void> {
  const service = readServiceFile(paths, name);
  const unit = service && daemonUnit(paths, service);
  // systemd cannot disable a unit without an intact file, and would keep restarting its daemon.
  if (unit !== undefined && unitProblem(host, unit) !== undefined) await writeUnits(host, [unit]);
  const path = join(host.unitFolder, unitName(paths, name));
  if (existsSync(path)) {
    await host.run('systemctl', ['disable', '--now', unitName(paths, name)]);
    rmSync(path);
    // All clusters of this host share the slice, and its end would stop their daemons.
    if (!readdirSync(host.unitFolder).some((file) => /^wherry-.*(?<!maintenance|notifications)\.service$/.test(file)))
      await host.run('systemctl', ['stop', 'wherry.slice']);
    await host.run('systemctl', ['daemon-reload']);
  }
  removeServiceFile(paths, name);
}

function findDamagedUnits(paths: ClusterPaths, host: SystemdHost): Damage[] {
  const daemons = readServiceFiles(paths).map((service) => daemonUnit(paths, service));
  const units = [...daemons, ...maintenanceUnits(paths), ...(hasNotifications(paths) ? notificationUnits(paths) : [])];
  // Without any unit, the host may have been set up for the supervisor.
  if (daemons.length === 0 || !units.some(({ name }) => existsSync(join(host.unitFolder, name)))) return [];
  return units.flatMap((unit): Damage[] => {
    const problem = unitProblem(host, unit);
    const rebuild = async (): Promise<void> => {
      await writeUnits(host, [unit]);
      if (unit.isEnabled) await host.run('systemctl', ['enable', '--now', unit.name]);
    };
    return problem === undefined ? [] : [{ files: [join(host.unitFolder, unit.name)], problem, rebuild }];
  });
}

/** A unit with another text is intact: the owner or another version has written it. A link is a unit that is masked. */
function unitProblem({ unitFolder }: SystemdHost, { name, text }: Unit): string | undefined {
  const path = join(unitFolder, name);
  const found = readFileIfExists(path);
  if (found === undefined) return `${path} is missing`;
  const isCut = found !== text && text.startsWith(found) && !lstatSync(path).isSymbolicLink();
  return isCut ? `${path} is incomplete` : undefined;
}

async function writeUnits(host: SystemdHost, units: readonly Unit[]): Promise<void> {
  // systemd shows units to all users, and logs a warning at each reload if the file's mode suggests otherwise.
  for (const { name, text } of units) writeFileAtomicallySync(join(host.unitFolder, name), text, { mode: 0o644 });
  await host.run('systemctl', ['daemon-reload']);
}

/** Returns the name of a daemon's unit, which contains a hash of a custom home folder. */
export function unitName(paths: ClusterPaths, name: string): string {
  const hash = createHash('sha256').update(paths.state).digest('hex').slice(0, 8);
  return paths.state === clusterPaths().state ? `wherry-${name}.service` : `wherry-${hash}-${name}.service`;
}

export function unitText(paths: ClusterPaths, service: ServiceFile): string {
  const { app, command } = service;
  return renderUnit(readFileSync(join(deployFilePath('systemd'), `${app}.service`), 'utf8'), {
    home: paths.home,
    command,
    environment: daemonEnvironment(command),
  });
}

function serviceState({ name, command, health }: ServiceFile, unit: Record<string, string>): DaemonState {
  const pid = Number(unit['MainPID'] ?? 0);
  const startedAt = pid > 0 ? startTimeOf(pid) : undefined;
  const stateWithoutProcess = unit['SubState'] === 'auto-restart' ? 'waiting' : 'stopped';
  return {
    name,
    command,
    health,
    restarts: Number(unit['NRestarts'] ?? 0),
    state: pid > 0 ? 'running' : stateWithoutProcess,
    ...(pid > 0 ? { pid } : {}),
    ...(startedAt === undefined ? {} : { startedAt: new Date(startedAt) }),
  };
}
