import { spawn } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { rootCertificates } from 'node:tls';
import type { AcmeSettings, DnsChallengeSettings } from '@wherry/api/ingress-certificates';
import { joinHostPort, poll } from '@wherry/basics';
import type { Certificate } from '../core/plan.ts';

export interface Order extends Pick<AcmeSettings, 'email' | 'server' | 'ca'> {
  readonly name: string;
  /** Undefined for HTTP-01. */
  readonly dns: DnsChallengeSettings | undefined;
  readonly credentials: Readonly<Record<string, string>>;
  /** Without an account, the client registers one. */
  readonly account: unknown;
}

/** A failed order may have registered an account too. */
export interface OrderResult {
  readonly account?: unknown;
  readonly certificate?: Certificate | undefined;
  /** May contain credentials. */
  readonly error?: string | undefined;
}

export type PlaceOrder = (order: Order, signal: AbortSignal) => Promise<OrderResult>;

interface ClientOptions {
  readonly program: string;
  /** The client answers HTTP-01 challenges here. */
  readonly address: string;
  readonly port: number;
}

/** The part of Traefik's acme.json for one resolver. */
interface Storage {
  readonly Account?: unknown;
  readonly Certificates?: readonly { readonly certificate: string; readonly key: string }[] | null;
}

/** Some DNS providers need a quarter of an hour to publish a record. */
const timeoutMinutes = { http: 5, dns: 30 };
const pollMs = 200;

/**
 * Runs a Traefik whose only route asks for one certificate, until it has stored the certificate or logged an error. Its
 * output is not passed on, because it may contain credentials.
 */
export async function orderWithTraefik(
  options: ClientOptions,
  order: Order,
  signal: AbortSignal,
): Promise<OrderResult> {
  const folder = await mkdtemp(join(tmpdir(), 'order-'));
  try {
    for (const [name, text] of Object.entries(filesFor(options, order)))
      await writeFile(join(folder, name), text, { mode: 0o600 });
    return await runTraefik(options.program, folder, order, signal);
  } finally {
    await rm(folder, { recursive: true });
  }
}

function filesFor({ address, port }: ClientOptions, order: Order): Record<string, string> {
  const { name, email, server, ca, dns, account } = order;
  const challenge =
    dns === undefined
      ? { httpChallenge: { entryPoint: 'web' } }
      : { dnsChallenge: { provider: dns.provider, resolvers: dns.resolvers.length > 0 ? dns.resolvers : undefined } };
  const acme = { email, caServer: server, caCertificates: ca && ['ca.pem'], keyType: 'EC256', ...challenge };
  const tls = { certResolver: 'acme', domains: [{ main: name }] };
  return {
    'traefik.yaml': JSON.stringify({
      global: { checkNewVersion: false, sendAnonymousUsage: false },
      log: { format: 'json', level: 'ERROR' },
      entryPoints: { web: { address: joinHostPort(address, port) } },
      providers: { file: { filename: 'route.yaml', watch: false } },
      certificatesResolvers: { acme: { acme } },
    }),
    'route.yaml': JSON.stringify({
      http: { routers: { order: { rule: 'Path(`/`)', service: 'noop@internal', tls } } },
    }),
    'acme.json': JSON.stringify({ acme: { Account: account } }),
    'ca.pem': ca ?? '',
    // The image has no file with the public authorities.
    'public.pem': rootCertificates.join('\n'),
  };
}

async function runTraefik(program: string, folder: string, order: Order, signal: AbortSignal): Promise<OrderResult> {
  const env = { SSL_CERT_FILE: 'public.pem', ...process.env, ...order.credentials };
  const child = spawn(program, ['--configFile=traefik.yaml'], { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let error: string | undefined;
  child.on('error', ({ message }) => (error ??= message));
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => (error ??= errorInLogLine(line)));
  const closed = new Promise<void>((resolve) =>
    child.on('close', (code, killedBy) => {
      error ??= `Traefik's ACME client ended with ${killedBy ?? `exit code ${code}`}`;
      resolve();
    }),
  );
  let storage: Storage = {};
  const isFinished = async (): Promise<boolean> => {
    const hasFailed = error !== undefined;
    storage = parseIfComplete<{ acme: Storage }>(await readFile(join(folder, 'acme.json'), 'utf8'))?.acme ?? storage;
    return hasFailed || Boolean(storage.Certificates?.length);
  };
  try {
    const minutes = timeoutMinutes[order.dns === undefined ? 'http' : 'dns'];
    await poll(isFinished, { timeoutMs: minutes * 60_000, intervalMs: pollMs, signal });
    const account = storage.Account ?? undefined;
    const certificate = certificateOf(storage, order);
    if (certificate !== undefined) return { account, certificate };
    return { account, error: error ?? `the order was not complete after ${minutes} minutes` };
  } finally {
    child.kill('SIGKILL');
    await closed;
  }
}

/** Other errors do not end an order. A stranger can cause them, for example with a request for an unknown challenge. */
function errorInLogLine(line: string): string | undefined {
  if (line.startsWith('panic: ')) return line;
  const { message = '', error } = parseIfComplete<{ message?: string; error?: string }>(line) ?? {};
  const isFinal = /^(?:Unable to obtain ACME|Error adding certificate|The ACME resolve|Command error)/.test(message);
  return isFinal ? (error ?? message) : undefined;
}

/** Traefik does not replace its file atomically, and some of its libraries log plain text. */
function parseIfComplete<T>(text: string): T | undefined {
  try {
    return JSON.parse(text) as T;
  } catch {
    return undefined;
  }
}

function certificateOf({ Certificates }: Storage, { name, server }: Order): Certificate | undefined {
  const stored = Certificates?.[0];
  if (stored === undefined) return undefined;
  const chain = atob(stored.certificate);
  const { validFromDate, validToDate } = new X509Certificate(chain);
  const validity = { notBeforeMs: validFromDate.getTime(), notAfterMs: validToDate.getTime() };
  return { name, server, ...validity, chain, key: atob(stored.key) };
}
