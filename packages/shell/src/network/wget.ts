import { joinHostPort } from '@wherry/basics/ip';
import { Options } from '../commands/options.ts';
import { cannotOpen, CommandError, exitCodes, withErrorPrefix } from '../kernel/errors.ts';
import { findEntry, open } from '../kernel/open-files.ts';
import { baseName } from '../kernel/paths.ts';
import type { Task } from '../kernel/task.ts';
import { connect, connectTimeoutMs } from './connections.ts';
import { exchange, maxRedirects, mergeHeaders, parseUrl, redirection, type Target } from './http-client.ts';
import type { HttpRequest } from './http-message.ts';
import { resolveHost } from './resolver.ts';

/** Busybox accepts --tries too, and tries once. */
const declaration = [
  'q|quiet S|server-response spider no-check-certificate',
  'O|output-document= T|timeout= U|user-agent= t|tries= header= post-data=',
].join(' ');
const defaultTimeoutMs = 900_000;

/** `wget [OPTION...] URL...` saves each URL in a file, or prints it with `-O -`. The first failure ends the command. */
export async function wget(task: Task): Promise<number> {
  const options = new Options(task, declaration);
  const log = async (line: string) => {
    if (!options.has('q')) await task.printError(`${line}\n`);
  };
  for (const [index, url] of options.expect(1).entries()) {
    const body = await download(task, options, url);
    if (body === undefined) return exitCodes.notSimulated;
    if (options.has('spider')) {
      await log('remote file exists');
      continue;
    }
    const name = options.get('O') ?? defaultFileName(url);
    if (!options.has('O') && findEntry(task, name)) throw new CommandError(`${cannotOpen(name)}: File exists`);
    const create = () => open(task, name, index === 0 ? 'write' : 'append');
    const file = name === '-' ? task.file(1) : withErrorPrefix(cannotOpen(name), create);
    await log(name === '-' ? 'writing to stdout' : `saving to '${name}'`);
    await task.write(file, body);
    await log(finishedProgressBar(name, body.length));
    await log(name === '-' ? 'written to stdout' : `'${name}' saved`);
  }
  return 0;
}

/** Follows redirections, and returns the last body. Returns undefined if the request is not simulated. */
async function download(task: Task, options: Options, url: string): Promise<string | undefined> {
  // The time 0 means no limit.
  const timeoutMs = (options.durationMs('T') ?? defaultTimeoutMs) || Infinity;
  let lastAnnouncement = '';
  for (let redirects = 0; redirects < maxRedirects; redirects++) {
    const target = parseUrl(url);
    if (!target) throw new CommandError(`bad address '${url.replace('http://', '')}'`);
    const resolved = await resolveHost(task, target.host);
    if (!resolved) throw new CommandError(`bad address '${target.authority}'`);

    const { address } = resolved;
    const announcement = `Connecting to ${target.authority} (${joinHostPort(address, target.port)})\n`;
    if (!options.has('q') && announcement !== lastAnnouncement) await task.printError(announcement);
    lastAnnouncement = announcement;
    const socket = await connect(task, resolved, target.port, timeoutMs);
    if (socket === 'Connection timed out' && timeoutMs < connectTimeoutMs) throw new CommandError('download timed out');
    if (typeof socket === 'string') throw new CommandError(`can't connect to remote host (${address}): ${socket}`);

    const response = await exchange(task, socket, buildRequest(options, target), timeoutMs);
    if (response === 'not simulated') return undefined;
    if (response === 'timeout') throw new CommandError('download timed out');
    if (!response) throw new CommandError('error getting response');

    if (options.has('S')) await task.printError(`  ${response.statusLine}\n`);
    const next = redirection(target, response);
    if (!next && response.status >= 300) throw new CommandError(`server returned error: ${response.statusLine}`);
    if (options.has('S')) {
      const headerLines = response.headers.map(([name, value]) => `  ${name}: ${value}\n`);
      await task.printError(`${headerLines.join('')}  \n`);
    }
    if (!next) return response.body;
    url = next;
  }
  throw new CommandError('too many redirections');
}

function buildRequest(options: Options, target: Target): HttpRequest & Target {
  const form = options.get('post-data');
  const defaults = { Host: target.authority, 'User-Agent': options.get('U') ?? 'Wget', Connection: 'close' };
  const headers = mergeHeaders(defaults, options.all('header'), form !== undefined);
  return { ...target, method: form === undefined ? 'GET' : 'POST', headers, body: form ?? '' };
}

function defaultFileName(url: string): string {
  const lastName = parseUrl(url)?.path.split('/').at(-1);
  return lastName || 'index.html';
}

function finishedProgressBar(name: string, bytes: number): string {
  const label = baseName(name).slice(0, 20).padEnd(20);
  const size = bytes < 100_000 ? String(bytes) : `${Math.floor(bytes / 1024)}k`;
  return `${label} 100% |${'*'.repeat(32)}| ${size.padStart(5)}  0:00:00 ETA`;
}
