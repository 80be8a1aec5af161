import { spawn } from 'node:child_process';
import type { ClientConfig, ExecPlugin } from '../client-config.ts';

export interface ExecCredential {
  readonly token?: string | undefined;
  /** Client certificate and key, PEM. Both or neither are set. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Expiration time in milliseconds since the epoch. Undefined if the credential does not expire. */
  readonly expiresAtMs?: number | undefined;
}

export interface ExecContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether the plugin may prompt the user on standard input. */
  readonly interactive: boolean;
  readonly signal?: AbortSignal | undefined;
}

const versions = ['client.authentication.k8s.io/v1', 'client.authentication.k8s.io/v1beta1'];
const maxOutputBytes = 1 << 20;
/** Time limit for the plugin. It is long because the user may have to log in with a browser. */
const timeoutMs = 5 * 60_000;

/** Validates the configuration of a plugin. @throws {Error} with upstream's message */
export function checkExecPlugin(user: string, exec: ExecPlugin): void {
  const { command, apiVersion = '', interactiveMode = '' } = exec;
  if (!command) throw new Error(`command must be specified for ${user} to use exec authentication plugin`);
  if (!apiVersion) throw new Error(`apiVersion must be specified for ${user} to use exec authentication plugin`);
  if (!versions.includes(apiVersion)) throw new Error(`exec plugin: invalid apiVersion ${JSON.stringify(apiVersion)}`);
  if (interactiveMode === '' && apiVersion === versions[0])
    throw new Error(`interactiveMode must be specified for ${user} to use exec authentication plugin`);
  if (!['', 'Never', 'IfAvailable', 'Always'].includes(interactiveMode))
    throw new Error(`invalid interactiveMode for ${user}: ${JSON.stringify(interactiveMode)}`);
}

/** Runs the plugin, without a shell, and parses the ExecCredential that it prints. @throws {Error} */
export async function runExecPlugin(
  exec: ExecPlugin,
  config: ClientConfig,
  context: ExecContext,
): Promise<ExecCredential> {
  const mode = exec.interactiveMode || 'IfAvailable';
  if (mode === 'Always' && !context.interactive)
    throw new Error('exec plugin cannot support interactive mode: standard input is not a terminal');
  const interactive = mode !== 'Never' && context.interactive;
  const info = {
    kind: 'ExecCredential',
    apiVersion: exec.apiVersion,
    spec: { ...(exec.provideClusterInfo ? { cluster: clusterInfo(config) } : {}), interactive },
  };
  const pluginEnv = Object.fromEntries((exec.env ?? []).map(({ name, value }) => [name, value]));
  const env = { ...context.env, ...pluginEnv, KUBERNETES_EXEC_INFO: JSON.stringify(info) };
  const text = await runCommand(exec, env, interactive, context.signal);
  return parseExecCredential(text, exec.apiVersion ?? '');
}

function clusterInfo(config: ClientConfig): object {
  return {
    server: config.servers[0],
    ...(config.tlsServerName ? { 'tls-server-name': config.tlsServerName } : {}),
    ...(config.insecureSkipTlsVerify ? { 'insecure-skip-tls-verify': true } : {}),
    ...(config.ca ? { 'certificate-authority-data': Buffer.from(config.ca).toString('base64') } : {}),
    ...(config.proxyUrl ? { 'proxy-url': config.proxyUrl } : {}),
    config: null,
  };
}

function runCommand(
  { command, args, installHint }: ExecPlugin,
  env: Record<string, string | undefined>,
  interactive: boolean,
  signal: AbortSignal | undefined,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, [...(args ?? [])], {
      env,
      stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
      timeout: timeoutMs,
      ...(signal ? { signal } : {}),
    });
    const chunks: Buffer[] = [];
    let size = 0;
    child.stdout?.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= maxOutputBytes) chunks.push(chunk);
      else {
        // A child process of the plugin may still hold the pipe open after the kill.
        child.stdout?.destroy();
        child.kill('SIGKILL');
        reject(new Error('getting credentials: the output of the exec plugin is too long'));
      }
    });
    child.once('error', (error: NodeJS.ErrnoException) => {
      const missing = error.code === 'ENOENT' || error.code === 'EACCES';
      const hint = installHint ? `\n\n${installHint}` : '';
      reject(new Error(missing ? `getting credentials: exec: executable ${command} not found${hint}` : error.message));
    });
    child.once('close', (code) => {
      if (code !== 0)
        return reject(
          new Error(`getting credentials: exec: executable ${command} failed with exit code ${code ?? -1}`),
        );
      resolve(Buffer.concat(chunks).toString('utf8'));
    });
  });
}

/** Parses an ExecCredential. @throws {Error} with upstream's message */
export function parseExecCredential(text: string, apiVersion: string): ExecCredential {
  let output: { kind?: unknown; apiVersion?: unknown; status?: Record<string, unknown> | null };
  try {
    output = JSON.parse(text) as typeof output;
  } catch (error) {
    throw new Error(`decoding stdout: ${(error as Error).message}`, { cause: error });
  }
  if (typeof output !== 'object' || output === null || output.kind !== 'ExecCredential')
    throw new Error('decoding stdout: the exec plugin did not print an ExecCredential');
  if (output.apiVersion !== apiVersion)
    throw new Error(
      `exec plugin is configured to use API version ${apiVersion}, plugin returned version ${String(output.apiVersion)}`,
    );
  const { status } = output;
  if (!status) throw new Error("exec plugin didn't return a status field");
  const field = (name: string): string | undefined => {
    const value = status[name];
    return typeof value === 'string' && value !== '' ? value : undefined;
  };
  const [token, cert, key, expiration] = ['token', 'clientCertificateData', 'clientKeyData', 'expirationTimestamp'].map(
    field,
  );
  if ((cert === undefined) !== (key === undefined))
    throw new Error('exec plugin returned only certificate or key, not both');
  if (token === undefined && cert === undefined) throw new Error("exec plugin didn't return a token or cert/key pair");
  const expiresAtMs = expiration === undefined ? undefined : Date.parse(expiration);
  if (Number.isNaN(expiresAtMs)) throw new Error('decoding stdout: expirationTimestamp is not a valid time');
  return { token, cert, key, expiresAtMs };
}
