import { open, readdir, readlink, realpath, type FileHandle } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { pathOnly } from '../files.ts';
import { HttpError } from './http-error.ts';

export interface NodeLogsOptions {
  /** The directory that is served, usually /var/log. */
  readonly dir: string;
  /** Returns the log files of this kubelet's containers. The links in /var/log/pods lead to them. */
  containerLogs(): readonly string[];
}

const notFound = (): HttpError => new HttpError(404, '404 page not found');

/**
 * Serves /logs/: the files of the host's log directory, and a list of links for each directory. A pod that mounts the
 * directory can create symbolic links there, so the real path of the open file decides whether it is served.
 * @throws {HttpError} with the status code 404 for everything that is missing or outside the directory
 */
export async function serveNodeLogs(
  { dir, containerLogs }: NodeLogsOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (request.method !== 'GET') throw new HttpError(405, '405: Method Not Allowed');
  const { pathname } = new URL(request.url ?? '/', 'https://kubelet');
  await using file = await openBelow(dir, pathname.slice('/logs'.length));
  const opened = `/proc/self/fd/${file.fd}`;
  const [root, real, found] = await Promise.all([realpath(dir), readlink(opened), file.stat()]);
  if (!`${real}/`.startsWith(`${root}/`) && !containerLogs().includes(real)) throw notFound();
  if (found.isFile()) return await sendFile(opened, found.size, request.headers.range, response);
  if (!found.isDirectory()) throw notFound();
  // The links in the list are relative, so they work only below a path that ends with a slash.
  if (!pathname.endsWith('/')) return void response.writeHead(301, { location: `./${basename(pathname)}/` }).end();
  const list = await listDirectory(opened);
  response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(list);
}

async function openBelow(dir: string, encodedPath: string): Promise<FileHandle> {
  try {
    // The first join removes `..`, which can be hidden by an encoded slash.
    return await open(join(dir, join('/', decodeURIComponent(encodedPath))), pathOnly);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    const isBadPath = ['ENOENT', 'ENOTDIR', 'ELOOP', 'ENAMETOOLONG', 'ERR_INVALID_ARG_VALUE'].includes(code);
    throw isBadPath || error instanceof URIError ? notFound() : error;
  }
}

/** Sends a file, or the part that the header Range requests. Lines that are appended in the meantime are left out. */
async function sendFile(path: string, size: number, range: string | undefined, to: ServerResponse): Promise<void> {
  const part = parseRange(range, size);
  const { start, end } = part ?? { start: 0, end: size - 1 };
  if (part !== undefined && start > end) return void to.writeHead(416, { 'content-range': `bytes */${size}` }).end();
  await using file = await open(path, 'r');
  // The length is not announced, because the rotation of a log can shorten the file.
  to.writeHead(part === undefined ? 200 : 206, {
    'content-type': 'text/plain; charset=utf-8',
    'x-content-type-options': 'nosniff',
    'accept-ranges': 'bytes',
    ...(part && { 'content-range': `bytes ${start}-${end}/${size}` }),
  });
  if (size === 0) return void to.end();
  await pipeline(file.createReadStream({ start, end, autoClose: false }), to);
}

/** Parses a header Range with one range of bytes. Other headers are ignored, as HTTP allows. */
function parseRange(header: string | undefined, size: number): { start: number; end: number } | undefined {
  const [, first = '', last = ''] = /^bytes=(\d{0,15})-(\d{0,15})$/.exec(header ?? '') ?? [];
  if (first !== '') return { start: Number(first), end: Math.min(last === '' ? size : Number(last), size - 1) };
  return last === '' ? undefined : { start: Math.max(size - Number(last), 0), end: size - 1 };
}

async function listDirectory(path: string): Promise<string> {
  const entries = await readdir(path, { withFileTypes: true });
  const links = entries
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map((entry) => {
      const slash = entry.isDirectory() ? '/' : '';
      const text = entry.name.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
      return `<a href="${encodeURIComponent(entry.name)}${slash}">${text}${slash}</a>\n`;
    });
  return `<!doctype html>\n<meta name="viewport" content="width=device-width">\n<pre>\n${links.join('')}</pre>\n`;
}
