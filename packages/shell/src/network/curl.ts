import { joinHostPort } from '@wherry/basics/ip';
import { Options } from '../commands/options.ts';
import { CommandError, exitCodes, FileError, NotSimulated } from '../kernel/errors.ts';
import { checkSize, chunkBytes } from '../kernel/limits.ts';
import { open } from '../kernel/open-files.ts';
import { readAll } from '../kernel/reading.ts';
import type { Task } from '../kernel/task.ts';
import { decodeEscapes } from '../values/escapes.ts';
import { connect } from './connections.ts';
import {
  type ClientRequest,
  exchange,
  maxRedirects,
  mergeHeaders,
  parseUrl,
  redirection,
  type Target,
} from './http-client.ts';
import { formatHead, formatRequestHead, header, type HttpResponse, type ReceivedResponse } from './http-message.ts';
import { resolveHost } from './resolver.ts';

const declaration = [
  's|silent S|show-error f|fail i|include I|head L|location v|verbose k|insecure g|globoff no-progress-meter cacert=',
  'o|output= w|write-out= m|max-time= connect-timeout= H|header= X|request= d|data= A|user-agent= u|user=',
].join(' ');

/** The exit codes of the real curl. */
const failures = {
  malformedUrl: 3,
  unknownHost: 6,
  noConnection: 7,
  httpError: 22,
  writeError: 23,
  timeout: 28,
  tooManyRedirects: 47,
  emptyReply: 52,
};

/** The request for one URL, with its redirections. */
interface Transfer {
  readonly task: Task;
  readonly options: Options;
  elapsedMs(): number;
  /** The body of the request, from -d. */
  form: string | undefined;
  /** The last address and the last response, for -w. */
  address?: string;
  response?: HttpResponse;
}

/** `curl [OPTION...] URL...` prints the response for each URL. The exit code is that of the last one. */
export async function curl(task: Task): Promise<void> {
  const options = new Options(task, declaration);
  const form = await readForm(task, options.all('d'));
  for (const [index, url] of options.expect(1).entries()) {
    if (!options.has('g') && /\{|\[\w+-/.test(url)) throw new NotSimulated('a list or range in a URL of curl');
    const startMs = task.system.clock.epochMs();
    const elapsedMs = () => Math.round(task.system.clock.epochMs() - startMs);
    const transfer: Transfer = { task, options, elapsedMs, form };
    const outputName = options.all('o')[index] ?? '-';
    try {
      await task.scope(() => download(transfer, url, outputName));
      task.status = 0;
    } catch (error) {
      const { code, message } = toFailure(error);
      task.status = code;
      // The host has printed the message for this case.
      if (code === exitCodes.notSimulated) return;
      if (!options.has('s') || options.has('S')) await task.printError(`curl: (${code}) ${message}\n`);
    }
    await task.print(writeOut(transfer, options.get('w') ?? ''));
  }
}

/** Joins the values of -d. `@FILE` stands for the content of a file without its line breaks, and `@-` for the input. */
async function readForm(task: Task, values: string[]): Promise<string | undefined> {
  if (values.length === 0) return undefined;
  const fields: string[] = [];
  for (const value of values) {
    if (value.startsWith('@')) {
      const name = value === '@-' ? '/dev/stdin' : value.slice(1);
      const content = await readAll(task, open(task, name));
      fields.push(content.replace(/[\r\n]/g, ''));
    } else {
      fields.push(value);
    }
  }
  return fields.join('&');
}

/** Returns the failure of one transfer. Other errors are thrown again. */
function toFailure(error: unknown): CommandError {
  if (error instanceof FileError) return new CommandError('Failure writing output to destination', failures.writeError);
  if (error instanceof CommandError) return error;
  throw error;
}

/** Requests a URL, follows its redirections with -L, and writes the result. */
async function download(transfer: Transfer, url: string, outputName: string): Promise<void> {
  const { task, options } = transfer;
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    const target = parseUrl(url);
    if (!target) throw new CommandError('URL using bad/illegal format or missing URL', failures.malformedUrl);
    const response = await send(transfer, target);
    transfer.response = response;
    const head = formatHead(response.statusLine, response.headers);
    await trace(transfer, '<', head);

    const hasFailed = options.has('f') && response.status >= 400;
    const next = options.has('L') ? redirection(target, response) : undefined;
    let output = options.has('i') || options.has('I') ? head : '';
    if (!next && !hasFailed) output += response.body;
    // A failure without output does not create the file.
    if (output !== '' || !hasFailed) {
      const mode = redirects > 0 ? 'append' : 'write';
      const file = outputName === '-' ? task.file(1) : open(task, outputName, mode);
      await task.write(file, output);
    }

    if (hasFailed) throw new CommandError(`The requested URL returned error: ${response.status}`, failures.httpError);
    if (!next) return trace(transfer, '*', 'Closing connection 0\n');
    // Only 307 and 308 ask the client to repeat a POST.
    if (response.status < 307) transfer.form = undefined;
    url = next;
  }
  throw new CommandError(`Maximum (${maxRedirects}) redirects followed`, failures.tooManyRedirects);
}

/** Resolves the host, connects, and exchanges one request for its response. */
async function send(transfer: Transfer, target: Target): Promise<ReceivedResponse> {
  const { task, options, elapsedMs } = transfer;
  const { host, port } = target;
  // Both deadlines count from the start of the transfer. The time 0 means no limit.
  const deadlineMs = options.durationMs('m') || Infinity;
  const connectLimitMs = options.durationMs('connect-timeout') || Infinity;
  const connectDeadlineMs = Math.min(deadlineMs, elapsedMs() + connectLimitMs);
  const timedOut = (what: string, detail = '') =>
    new CommandError(`${what} timed out after ${elapsedMs()} milliseconds${detail}`, failures.timeout);

  const resolved = await resolveHost(task, host, connectDeadlineMs - elapsedMs());
  if (!resolved) {
    if (elapsedMs() >= connectDeadlineMs) throw timedOut('Resolving');
    throw new CommandError(`Could not resolve host: ${host}`, failures.unknownHost);
  }

  const { address } = resolved;
  await trace(transfer, '*', `  Trying ${joinHostPort(address, port)}...\n`);
  const socket = await connect(task, resolved, port, connectDeadlineMs - elapsedMs());
  if (socket === 'Connection timed out') throw timedOut('Connection');
  if (typeof socket === 'string') {
    await trace(transfer, '*', `connect to ${address} port ${port} failed: ${socket}\n`);
    throw new CommandError(
      `Failed to connect to ${host} port ${port} after ${elapsedMs()} ms: Couldn't connect to server`,
      failures.noConnection,
    );
  }
  transfer.address = address;

  const request = buildRequest(transfer, target);
  const traceRequest = async () => {
    await trace(transfer, '*', `Connected to ${host} (${address}) port ${port} (#0)\n`);
    await trace(transfer, '>', formatRequestHead(request));
  };
  // The exchange starts at once, because it closes the socket also if the process is killed while it prints.
  const [response] = await Promise.all([exchange(task, socket, request, deadlineMs - elapsedMs()), traceRequest()]);
  if (response === 'not simulated') throw new CommandError(response, exitCodes.notSimulated);
  if (response === 'timeout') throw timedOut('Operation', ' with 0 bytes received');
  if (!response) throw new CommandError('Empty reply from server', failures.emptyReply);
  return response;
}

function buildRequest({ options, form }: Transfer, target: Target): ClientRequest {
  const credentials = options.get('u');
  const defaults = {
    Host: target.authority.replace(/:80$/, ''),
    Authorization: credentials === undefined ? '' : `Basic ${btoa(credentials)}`,
    'User-Agent': options.get('A') ?? 'curl/7.88.1',
    Accept: '*/*',
  };
  const method = options.get('X') ?? defaultMethod(options, form);
  const headers = mergeHeaders(defaults, options.all('H'), form !== undefined);
  return { ...target, method, headers, body: form ?? '', isInsecure: options.has('k') };
}

function defaultMethod(options: Options, form: string | undefined): string {
  if (options.has('I')) return 'HEAD';
  return form === undefined ? 'GET' : 'POST';
}

/** Prints the lines of -v. The mark is '*' for an event, '>' for the request and '<' for the response. */
async function trace({ task, options }: Transfer, mark: string, lines: string): Promise<void> {
  if (options.has('v')) await task.printError(lines.replace(/[^\n]+/g, `${mark} $&`));
}

/** Fills in the format of -w, such as `%{http_code}\n`. */
function writeOut({ response, address = '', elapsedMs }: Transfer, format: string): string {
  checkSize(format.length, chunkBytes);
  return decodeEscapes(format).replace(/%\{(\w+)\}/g, (all, name: string) => {
    if (name === 'http_code' || name === 'response_code') return String(response?.status ?? '000');
    if (name === 'size_download') return String(response?.body.length ?? 0);
    if (name === 'content_type') return (response && header(response, 'content-type')) ?? '';
    if (name === 'time_total') return (elapsedMs() / 1000).toFixed(6);
    if (name === 'remote_ip') return address;
    throw new NotSimulated(`the variable ${all} of curl`);
  });
}
