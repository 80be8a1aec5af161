import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { programPath } from '@wherry/bundle/program-path';
import type { ClientConfig } from '@wherry/client';
import { CliError } from '@wherry/command-line';

export interface RunningDashboard {
  /** Address to open in a browser. It contains a token for one use. */
  readonly address: string;
  /** Resolves after the signal has stopped the program. Rejects if the program ends by itself. */
  readonly ended: Promise<void>;
}

export interface DashboardOptions {
  readonly port: number;
  /** The namespace in which the page starts. */
  readonly namespace?: string;
  /** The name that the page shows. */
  readonly clusterName?: string;
  readonly signal: AbortSignal;
  /** Called with a new address when the last one has been used. */
  readonly onNextAddress?: (address: string) => void;
}

const maxErrorLines = 20;

/** Starts the program of the dashboard (apps/dashboard). @throws {CliError} if it does not start */
export async function startDashboard(
  config: ClientConfig,
  { port, namespace = 'default', clusterName = '', signal, onNextAddress }: DashboardOptions,
): Promise<RunningDashboard> {
  const flags = [
    '--connection-from-stdin',
    `--port=${port}`,
    `--namespace=${namespace}`,
    `--cluster-name=${clusterName}`,
  ];
  const child = spawn(process.execPath, [programPath('dashboard'), ...flags], {
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  const lastLines: string[] = [];
  createInterface({ input: child.stderr }).on('line', (line) => {
    lastLines.push(line);
    if (lastLines.length > maxErrorLines) lastLines.shift();
  });
  let hasStarted = false;
  const ended = new Promise<void>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', () => {
      if (signal.aborted) resolve();
      else reject(new CliError(`the dashboard ${hasStarted ? 'ended' : 'did not start'}: ${readReason(lastLines)}`));
    });
  });
  signal.addEventListener('abort', () => child.kill(), { once: true });
  // If the program ends before it has read its input, `ended` rejects with the reason.
  child.stdin.on('error', () => undefined);
  // The connection contains credentials, which other users could read in the arguments of a process. The program ends
  // when its input is closed, so it never outlives this process.
  child.stdin.write(`${JSON.stringify(config)}\n`);
  const addresses = createInterface({ input: child.stdout });
  const address = new Promise<string>((resolve) => addresses.once('line', resolve));
  // `address` never settles if the program ends first.
  await Promise.race([address, ended]);
  hasStarted = true;
  addresses.on('line', (next) => onNextAddress?.(next));
  return { address: await address, ended };
}

/** Returns the error of the last log line that has one. */
function readReason(lines: readonly string[]): string {
  for (const line of lines.toReversed()) {
    if (!line.startsWith('{')) return line.replace(/^error: /, '');
    const { err } = JSON.parse(line) as { err?: { message?: string } };
    if (err?.message !== undefined) return err.message;
  }
  return 'it gave no reason';
}

/** Opens an address in the user's browser, if this session has one. */
export function openBrowser(address: string, env: NodeJS.ProcessEnv): void {
  const [program, ...args] = browserCommand(process.platform, env);
  if (program === undefined) return;
  const browser = spawn(program, [...args, address], { env, stdio: 'ignore', detached: true });
  // The address has been printed, so a missing program is not an error.
  browser.on('error', () => undefined);
  browser.unref();
}

/** Returns the program that opens an address, or nothing for a session without a screen. */
export function browserCommand(platform: NodeJS.Platform, env: NodeJS.ProcessEnv): readonly string[] {
  if (platform === 'darwin') return ['open'];
  if (platform === 'win32' || env['WSL_DISTRO_NAME']) return ['rundll32.exe', 'url.dll,FileProtocolHandler'];
  const hasScreen = Boolean(env['DISPLAY']) || Boolean(env['WAYLAND_DISPLAY']);
  return hasScreen ? ['xdg-open'] : [];
}
