import { daemonNeeds } from './daemon-needs.ts';

export interface UnitFacts {
  home: string;
  command: readonly string[];
  environment: Readonly<Record<string, string>>;
  /** The pause between two runs, for a timer. */
  intervalMs?: number;
}

/** Folders that ProtectHome hides. On some distributions, /home and /root are links into /var. */
const homeFolders = /^\/(home|root|run\/user|var\/home|var\/roothome)(\/|$)/;
/** Folders that PrivateTmp hides. */
const temporaryFolders = /^(\/var)?\/tmp(\/|$)/;

/** Creates a unit from a template. Throws an error if the template has an unknown placeholder. */
export function renderUnit(template: string, facts: UnitFacts): string {
  const { home, command } = facts;
  const { writable, hasPrivilegedPort } = daemonNeeds(command);
  const folders = [home, ...writable];
  const paths = [...folders, ...command.map((arg) => arg.replace(/^--[^=]+=/, ''))];
  const usesHome = paths.some((path) => homeFolders.test(path));
  const usesTemporary = paths.some((path) => temporaryFolders.test(path));
  const endpoint = command.find((arg) => arg.startsWith('--container-runtime-endpoint=')) ?? '';
  const runtime = /\/(containerd|crio)\.sock$/.exec(endpoint)?.[1] ?? 'docker';
  const values: Readonly<Record<string, string>> = {
    RUNTIME_UNIT: `${runtime}.service`,
    HOME: escapeSpecifiers(home),
    CREATE_FOLDERS: writable.length > 0 ? `ExecStartPre=-+mkdir -p ${commandLine(writable)}` : '',
    // With `-`, the daemon starts without the folder, and can report what is wrong.
    WRITABLE: writable.map((folder) => quote(`-${folder}`)).join(' '),
    // kube-proxy may not load modules, and the kernel does not load this one on demand. `+` lifts the limits of the unit.
    LOAD_MODULES: command.includes('--proxy-mode=ipvs') ? 'ExecStartPre=-+/sbin/modprobe ip_vs' : '',
    EXEC_START: commandLine(command),
    ENVIRONMENT: Object.entries(facts.environment)
      .map(([name, value]) => `Environment=${quote(`${name}=${value}`)}`)
      .join('\n'),
    INTERVAL: `${facts.intervalMs}ms`,
    PROTECT_HOME: homeProtection(folders, usesHome),
    PRIVATE_TMP: usesTemporary ? 'no' : 'yes',
    PORT_CAPABILITY: hasPrivilegedPort ? 'CAP_NET_BIND_SERVICE' : '',
    READ_CAPABILITY: usesHome || usesTemporary ? 'CAP_DAC_READ_SEARCH' : '',
  };
  return template.replaceAll(/@([A-Z_]+)@/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`unknown placeholder @${name}@`);
    return value;
  });
}

function homeProtection(ownFolders: readonly string[], usesHome: boolean): string {
  if (ownFolders.some((path) => homeFolders.test(path))) return 'no';
  return usesHome ? 'read-only' : 'yes';
}

function commandLine(args: readonly string[]): string {
  return args.map((arg) => quote(arg).replaceAll('$', '$$$$')).join(' ');
}

/** Quotes a value for a unit file. In commands, `$` must be doubled as well. */
function quote(arg: string): string {
  if (/[\n\r\0]/.test(arg)) throw new Error(`${JSON.stringify(arg)} cannot be written to a unit file`);
  const text = escapeSpecifiers(arg).replaceAll('\\', '\\\\').replaceAll('"', '\\"');
  return /^[\w@%+=:,./-]+$/.test(arg) ? text : `"${text}"`;
}

function escapeSpecifiers(arg: string): string {
  return arg.replaceAll('%', '%%');
}
