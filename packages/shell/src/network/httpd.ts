import { Options } from '../commands/options.ts';
import { afterLast, splitOnce } from '../kernel/bytes.ts';
import { FileError, NotSimulated, withErrorPrefix } from '../kernel/errors.ts';
import { access, type FileSystem } from '../kernel/file-system.ts';
import { isWithin, resolvePath } from '../kernel/paths.ts';
import type { Socket } from '../kernel/streams.ts';
import { backgroundGroup, type Task } from '../kernel/task.ts';
import { listen, parsePort } from './connections.ts';
import { type HttpRequest, type HttpResponse, statusText } from './http-message.ts';
import { serveHttp } from './http.ts';

const maxConnections = 64;
const requestTimeoutMs = 60_000;
const contentTypes = new Map(
  Object.entries({
    html: 'text/html',
    htm: 'text/html',
    txt: 'text/plain',
    css: 'text/css',
    js: 'application/javascript',
    png: 'image/png',
    jpg: 'image/jpeg',
    jpeg: 'image/jpeg',
    gif: 'image/gif',
    svg: 'image/svg+xml',
  }),
);

/** `httpd [-f] [-v[v]] [-p [ADDRESS:]PORT] [-h FOLDER]` serves a folder. Without -f, it goes into the background. */
export async function httpd(task: Task): Promise<void> {
  const options = new Options(task, 'f v p= h=');
  const home = options.get('h') ?? '.';
  withErrorPrefix(`can't change directory to '${home}'`, () => task.files.requireFolder(task.path(home)));
  const folder = task.path(home);
  for (const path of ['/etc/httpd.conf', `${folder}/httpd.conf`, `${folder}/cgi-bin`]) {
    if (task.files.stat(path)) throw new NotSimulated(`${path} of httpd`);
  }
  const { address, port } = parseEndpoint(options.get('p') ?? '80');
  const verbosity = options.all('v').length;
  if (options.has('f')) {
    listen(task, address, port, connectionHandler(task, folder, verbosity));
    await task.sleep(Infinity);
    return;
  }

  // The parent opens the port for the daemon, so that it can report a failure. The daemon then ends at once.
  let isListening = false;
  const daemon = task.fork((child) => child.sleep(isListening ? Infinity : 0));
  daemon.group = backgroundGroup;
  for (const number of daemon.descriptors.keys()) daemon.setFile(number, undefined);
  listen(daemon, address, port, connectionHandler(daemon, folder, verbosity));
  isListening = true;
}

/** Answers a request with a file of a folder, as the httpd of busybox does. */
export function serveFolder(files: FileSystem, folder: string, request: HttpRequest): HttpResponse {
  if (!['GET', 'HEAD'].includes(request.method)) return errorPage(501, 'The requested method is not recognized');
  const [encoded, query] = splitOnce(request.path, '?');
  const name = encoded.replace(/%([\da-f]{2})/gi, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
  const fileName = name.endsWith('/') ? `${name}index.html` : name;
  const path = resolvePath(folder, `.${fileName}`);
  if (!name.startsWith('/') || !isWithin(path, resolvePath('/', folder))) return errorPage(400, 'Unsupported method');
  try {
    const { data, modifiedMs } = files.require(path, access.read);
    if (data === undefined) return redirectToFolder(encoded, query);
    const type = contentTypes.get(afterLast(path, '.'));
    const modified = ['Last-Modified', new Date(modifiedMs).toUTCString()] as const;
    return { status: 200, headers: type ? [['Content-type', type], modified] : [modified], body: data };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return errorPage(404, 'The requested URL was not found');
  }
}

function parseEndpoint(endpoint: string): { address: string; port: number } {
  const colon = endpoint.lastIndexOf(':');
  const address = colon < 0 ? '' : endpoint.slice(0, colon);
  return { address, port: parsePort(endpoint.slice(colon + 1)) };
}

function connectionHandler(server: Task, folder: string, verbosity: number): (socket: Socket, from: string) => void {
  let connections = 0;
  return (socket, from) => {
    if (connections >= maxConnections) return socket.close();
    const answer = async (request: HttpRequest) => {
      await server.work();
      const response = serveFolder(server.files, folder, request);
      const [url] = splitOnce(request.path, '?');
      if (verbosity >= 2) await server.printError(`${from}: url:${url}\n`);
      if (verbosity >= 1) await server.printError(`${from}: response:${response.status}\n`);
      return response;
    };
    connections++;
    const served = server.withTimeout(requestTimeoutMs, (signal) => serveHttp(socket, answer, signal));
    served.then(() => connections--, server.session.onBug);
  };
}

/** Adds the missing slash. The location starts with a single slash, because `//name` would lead to another host. */
function redirectToFolder(path: string, query: string | undefined): HttpResponse {
  let location = `${path.replace(/^[/\\]+/, '/')}/`;
  if (query) location += `?${query}`;
  return { status: 302, headers: [['Location', location]], body: '' };
}

function errorPage(status: number, text: string): HttpResponse {
  const title = statusText(status);
  const body = `<HTML><HEAD><TITLE>${title}</TITLE></HEAD>\n<BODY><H1>${title}</H1>\n${text}\n</BODY></HTML>\n`;
  return { status, headers: [['Content-type', 'text/html']], body };
}
