import { open, readdir, readlink, realpath, type FileHandle } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { basename, join } from 'node:path';
import { unescape } from 'node:querystring';
import { pipeline } from 'node:stream/promises';
import { pathOnly } from '../files.ts';
import { HttpError } from './http-error.ts';

export interface LogFolder {
  /** The directory that is served, usually /var/log. */
  readonly dir: string;
  /** Returns the log files of this kubelet's containers. The links in /var/log/pods lead to them. */
  containerLogs(): readonly string[];
}

export const logHeaders = { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' };

const writeTimeoutMs = 30_000;

const notFound = (): HttpError => new HttpError(404, '404 page not found');

/**
 * Serves a path below /logs: a file, or a list of links for a directory.
 * @throws {HttpError} with the status code 404 for everything that is missing or outside the directory
 */
export async function serveLogPath(
  folder: LogFolder,
  pathname: string,
  range: string | undefined,
  response: ServerResponse,
): Promise<void> {
  await using file = await openBelow(folder.dir, unescape(pathname.slice('/logs'.length)));
  if (file === undefined || !(await isServed(folder, file))) throw notFound();
  const opened = pathOf(file);
  const found = await file.stat();
  if (found.isFile()) return await sendFile(opened, found.size, range, response);
  if (!found.isDirectory()) throw notFound();
  // The links in the list are relative, so they work only below a path that ends with a slash.
  if (!pathname.endsWith('/')) return void response.writeHead(301, { location: `./${basename(pathname)}/` }).end();
  const list = await listDirectory(opened);
  response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(list);
}

/** Writes the first of the files that exists to a response, and leaves that open. Returns false if none exists. */
export async function writeLogFile(
  folder: LogFolder,
  paths: readonly string[],
  response: ServerResponse,
): Promise<boolean> {
  for (const path of paths) {
    await using file = await openBelow(folder.dir, path);
    if (file === undefined || !(await isServed(folder, file))) continue;
    const found = await file.stat();
    if (!found.isFile()) continue;
    if (found.size === 0) return true;
    await using content = await open(pathOf(file), 'r');
    const stream = content.createReadStream({ end: found.size - 1, autoClose: false });
    await pipeline(stream, response, { end: false, signal: AbortSignal.timeout(writeTimeoutMs) });
    return true;
  }
  return false;
}

async function openBelow(dir: string, path: string): Promise<FileHandle | undefined> {
  try {
    // The first join removes `..`, which can be hidden by an encoded slash.
    return await open(join(dir, join('/', path)), pathOnly);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR', 'ELOOP', 'ENAMETOOLONG', 'ERR_INVALID_ARG_VALUE'].includes(code)) return undefined;
    throw error;
  }
}

/** A pod that mounts the directory can create symbolic links there, so the real path of the open file decides. */
async function isServed({ dir, containerLogs }: LogFolder, file: FileHandle): Promise<boolean> {
  const [root, real] = await Promise.all([realpath(dir), readlink(pathOf(file))]);
  return `${real}/`.startsWith(`${root}/`) || containerLogs().includes(real);
}

function pathOf(file: FileHandle): string {
  return `/proc/self/fd/${file.fd}`;
}

/** Sends a file, or the part that the header Range requests. Lines that are appended in the meantime are left out. */
async function sendFile(path: string, size: number, range: string | undefined, to: ServerResponse): Promise<void> {
  const part = parseRange(range, size);
  const { start, end } = part ?? { start: 0, end: size - 1 };
  if (part !== undefined && start > end) return void to.writeHead(416, { 'content-range': `bytes */${size}` }).end();
  await using file = await open(path, 'r');
  // The length is not announced, because the rotation of a log can shorten the file.
  to.writeHead(part === undefined ? 200 : 206, {
    ...logHeaders,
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
