export interface UnitFacts {
  home: string;
  /** Folders to which the daemon may write. */
  writable: readonly string[];
  command: readonly string[];
  environment: Readonly<Record<string, string>>;
  /** Whether the cluster's folder is in a home directory, which ProtectHome would hide. */
  isInHomeDirectory: boolean;
  systemdVersion: number;
}

/** First version of systemd that can increase the delay with each restart of a service. */
const restartStepsVersion = 254;

/** Creates a unit from a template. Throws an error if the template has an unknown placeholder. */
export function renderUnit(template: string, facts: UnitFacts): string {
  const values: Readonly<Record<string, string>> = {
    HOME: escapeSpecifiers(facts.home),
    WRITABLE: facts.writable.map(quote).join(' '),
    EXEC_START: facts.command.map((arg) => quote(arg).replaceAll('$', '$$$$')).join(' '),
    ENVIRONMENT: Object.entries(facts.environment)
      .map(([name, value]) => `Environment=${quote(`${name}=${value}`)}`)
      .join('\n'),
    RESTART:
      facts.systemdVersion >= restartStepsVersion
        ? 'RestartSec=1s\nRestartSteps=6\nRestartMaxDelaySec=60s'
        : '# systemd 254 and newer support a delay that increases after each failure.\nRestartSec=5s',
    PROTECT_HOME: facts.isInHomeDirectory ? 'no' : 'yes',
  };
  return template.replaceAll(/@([A-Z_]+)@/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`unknown placeholder @${name}@`);
    return value;
  });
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
