import { Options } from '../commands/arguments.ts';
import { splitOnce } from '../kernel/bytes.ts';
import { FileError, NotSimulated, withErrorPrefix } from '../kernel/errors.ts';
import { access, type FileSystem } from '../kernel/file-system.ts';
import { isWithin, resolvePath } from '../kernel/paths.ts';
import type { Task } from '../kernel/task.ts';
import { listen, parsePort } from './connections.ts';
import { type HttpRequest, type HttpResponse, serveHttp, statusText } from './http.ts';

const maxConnections = 64;
const requestTimeoutMs = 60_000;
const texts = { html: 'text/html', htm: 'text/html', txt: 'text/plain', css: 'text/css', js: 'application/javascript' };
const images = { png: 'image/png', jpg: 'image/jpeg', jpeg: 'image/jpeg', gif: 'image/gif', svg: 'image/svg+xml' };
const contentTypes = new Map(Object.entries({ ...texts, ...images }));

export async function httpd(task: Task): Promise<void> {
  const options = new Options(task, 'f v p= h=');
  const home = options.get('h') ?? '.';
  const endpoint = options.get('p') ?? '80';
  withErrorPrefix(`can't change directory to '${home}'`, () => task.files.requireFolder(task.path(home)));
  const folder = task.path(home);
  for (const path of ['/etc/httpd.conf', `${folder}/httpd.conf`, `${folder}/cgi-bin`])
    if (task.files.stat(path)) throw new NotSimulated(`${path} of httpd`);
  const colon = endpoint.lastIndexOf(':');
  const address = endpoint.slice(0, Math.max(0, colon));
  const port = parsePort(endpoint.slice(colon + 1));
  let connections = 0;
  let isListening = false;
  const server = options.has('f') ? task : task.fork((child) => child.sleep(isListening ? Infinity : 0));
  if (server !== task) {
    server.group = 0;
    for (const number of server.descriptors.keys()) server.setFile(number, undefined);
  }
  listen(server, address, port, (socket, from) => {
    if (connections >= maxConnections) return socket.close();
    const answer = async (request: HttpRequest) => {
      await server.work();
      const response = serveFolder(server.files, folder, request);
      if (options.all('v').length > 1) await server.printError(`${from}: url:${splitOnce(request.path, '?')[0]}\n`);
      if (options.has('v')) await server.printError(`${from}: response:${response.status}\n`);
      return response;
    };
    connections++;
    const served = server.withTimeout(requestTimeoutMs, (signal) => serveHttp(socket, answer, signal));
    served.then(() => connections--, server.session.onBug);
  });
  isListening = true;
  if (server === task) await task.sleep(Infinity);
}

/** Answers a request with a file of a folder, as the httpd of busybox does. */
export function serveFolder(files: FileSystem, folder: string, request: HttpRequest): HttpResponse {
  if (!['GET', 'HEAD'].includes(request.method)) return errorPage(501, 'The requested method is not recognized');
  const [encoded, query] = splitOnce(request.path, '?');
  const name = encoded.replace(/%([\da-f]{2})/gi, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
  const path = resolvePath(folder, `.${name}${name.endsWith('/') ? 'index.html' : ''}`);
  if (!name.startsWith('/') || !isWithin(path, resolvePath('/', folder))) return errorPage(400, 'Unsupported method');
  try {
    const { data, modifiedMs } = files.require(path, access.read);
    const location = `${encoded.replace(/^[/\\]+/, '/')}/${query ? `?${query}` : ''}`;
    if (data === undefined) return { status: 302, headers: [['Location', location]], body: '' };
    const type = contentTypes.get(path.split('.').at(-1)!);
    const modified = ['Last-Modified', new Date(modifiedMs).toUTCString()] as const;
    return { status: 200, headers: type ? [['Content-type', type], modified] : [modified], body: data };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return errorPage(404, 'The requested URL was not found');
  }
}

function errorPage(status: number, text: string): HttpResponse {
  const title = statusText(status);
  const body = `<HTML><HEAD><TITLE>${title}</TITLE></HEAD>\n<BODY><H1>${title}</H1>\n${text}\n</BODY></HTML>\n`;
  return { status, headers: [['Content-type', 'text/html']], body };
}
