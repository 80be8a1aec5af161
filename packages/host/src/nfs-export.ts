import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { writeFileAtomicallySync, familyOf, runProgram } from '@wherry/basics';

/**
 * The end of every path that Wherry exports, so that nobody can export other files through the API. The outer folder
 * keeps the users of the host out. The inner one cannot, because the users of pods must be able to pass through it.
 */
export const exportPathEnd = '/wherry-shared/volumes';

/** In the kubelet's root directory: a file for each folder that was ever exported, for backups and `wherry reset`. */
export const exportRecordsFolder = 'exported-folders';

export interface ExportEntry {
  readonly path: string;
  /** IP addresses. */
  readonly clients: readonly string[];
  readonly options: readonly string[];
}

/** Whether Wherry may export a path. Its characters need no escapes in the files of the NFS server. */
export function isExportPath(path: string): boolean {
  return /^\/[\w./@+-]{1,900}$/.test(path) && posix.normalize(path) === path && path.endsWith(exportPathEnd);
}

export function exportRecordPath(kubeletRoot: string, path: string): string {
  return join(kubeletRoot, exportRecordsFolder, `${hash('sha256', path).slice(0, 16)}.json`);
}

export function recordExportedFolder(kubeletRoot: string, path: string): void {
  writeIfChanged(exportRecordPath(kubeletRoot, path), `${JSON.stringify({ version: 1, path })}\n`);
}

/**
 * The export of one kubelet: in a file for the next boot, and in the running NFS server. It never calls `exportfs -r`,
 * which would also end the exports that the owner has made by hand.
 */
export class NfsExport {
  readonly #header: string;
  readonly #file: string;
  readonly #table: string;

  /** @param hostRoot the folder with etc and var */
  constructor(kubeletRoot: string, hostRoot = '/') {
    this.#header = `# Written by the kubelet of ${JSON.stringify(kubeletRoot)}, which overwrites changes.\n`;
    this.#file = join(hostRoot, 'etc/exports.d/wherry.exports');
    this.#table = join(hostRoot, 'var/lib/nfs/etab');
  }

  get exists(): boolean {
    return readOrEmpty(this.#file).startsWith(this.#header);
  }

  async write({ path, clients, options }: ExportEntry): Promise<void> {
    // A mask keeps the server from looking up names. Each client has a line, because a path alone is open to everybody.
    const ranges = clients.map((address) => `${address}/${familyOf(address) === 4 ? 32 : 128}`);
    writeIfChanged(this.#file, this.#header + ranges.map((range) => `${path} ${range}(${options.join()})\n`).join(''));
    const active = this.#readActive();
    const wanted = ranges.map((range) => exportfsTarget(range, path));
    const unwanted = [...active.keys()].filter((target) => !wanted.includes(target));
    const missing = wanted.filter((target) => !options.every((option) => active.get(target)?.includes(option)));
    if (unwanted.length > 0) await runProgram('exportfs', ['-u', ...unwanted]);
    if (missing.length > 0) await runProgram('exportfs', ['-i', '-o', options.join(), ...missing]);
  }

  /** Ends the export. Its folder stays, and the server keeps running. */
  async remove(): Promise<void> {
    if (!this.exists) return;
    const active = [...this.#readActive().keys()];
    if (active.length > 0) await runProgram('exportfs', ['-u', ...active]);
    rmSync(this.#file);
  }

  /** Returns the options of Wherry's entries in the running server, by their argument for exportfs. */
  #readActive(): Map<string, string[]> {
    const active = new Map<string, string[]>();
    for (const [, path = '', range = '', options = ''] of readOrEmpty(this.#table).matchAll(/^(\S+)\t(\S+)\((.*)\)$/gm))
      if (isExportPath(path)) active.set(exportfsTarget(range, path), options.split(','));
    return active;
  }
}

export function isNfsServerRunning(): boolean {
  return Number(readOrEmpty('/proc/fs/nfsd/threads')) > 0;
}

function exportfsTarget(range: string, path: string): string {
  return `${range.replace(/^[^/]*:[^/]*/, '[$&]')}:${path}`;
}

function writeIfChanged(file: string, text: string): void {
  if (readOrEmpty(file) === text) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileAtomicallySync(file, text, { mode: 0o644 });
}

function readOrEmpty(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}
