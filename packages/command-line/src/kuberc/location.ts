import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, UnprefixedError } from '../errors.ts';
import { FlagError } from '../flags.ts';
import type { Io } from '../io.ts';

export interface KubercLocation {
  readonly path: string;
  /** Whether --kuberc or KUBERC names the file. Such a file must be readable. */
  readonly isExplicit: boolean;
}

/** Error for preferences that cannot be applied. The command does not run. */
export class PreferenceError extends UnprefixedError {
  constructor(reason: string) {
    super(`error occurred while applying preferences ${reason}`);
  }
}

const offWithFlag = 'disabling kuberc via KUBERC=off and passing kuberc flag are mutually exclusive';

/** Returns the kuberc for a command line, if there is one. This runs before each of kubectl's commands. */
export function findKuberc(argv: readonly string[], env: Io['env']): KubercLocation | undefined {
  const location = locate(flagValue(argv), env);
  if (location === undefined) return undefined;
  return location.isExplicit || existsSync(location.path) ? location : undefined;
}

/** Returns the kuberc to show or change, which need not exist. @throws {CliError} if kuberc is turned off */
export function requireKuberc(flag: string | undefined, env: Io['env']): KubercLocation {
  const location = locate(flag, env);
  if (location !== undefined) return location;
  if (isGateOff(env)) throw new CliError('kuberc is disabled via KUBECTL_KUBERC=false environment variable');
  if (env['KUBERC'] === 'off') throw new CliError('KUBERC is disabled via KUBERC=off environment variable');
  throw new CliError('HOME is not set; name the file with --kuberc');
}

function locate(flag: string | undefined, env: Io['env']): KubercLocation | undefined {
  if (isGateOff(env)) {
    if (flag !== undefined) throw new FlagError('unknown flag: --kuberc');
    return undefined;
  }
  if (flag === '') throw new PreferenceError('kuberc file is not found');
  if (env['KUBERC'] === 'off') {
    if (flag !== undefined) throw new PreferenceError(`kuberc error ${offWithFlag}`);
    return undefined;
  }
  const path = flag ?? env['KUBERC'];
  if (path) return { path, isExplicit: true };
  const home = env['HOME'] || env['USERPROFILE'];
  return home ? { path: join(home, '.kube', 'kuberc'), isExplicit: false } : undefined;
}

function isGateOff(env: Io['env']): boolean {
  return env['KUBECTL_KUBERC']?.toLowerCase() === 'false';
}

/** The flags cannot be parsed yet, because those of an alias are known only from the file. */
function flagValue(argv: readonly string[]): string | undefined {
  for (const [index, arg] of argv.entries()) {
    if (arg === '--') break;
    if (arg === '--kuberc') return argv[index + 1] ?? '';
    if (arg.startsWith('--kuberc=')) return arg.slice('--kuberc='.length);
  }
  return undefined;
}
