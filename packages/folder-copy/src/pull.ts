import { realpath } from 'node:fs/promises';
import { type Duplex, PassThrough, type Readable, Writable } from 'node:stream';
import { callbackify } from 'node:util';
import { together } from '@wherry/basics';
import { Channel, writeIfOpen } from './channel.ts';
import { checkFreeSpace } from './free-space.ts';
import { readRecords, runGroup, type Tolerance } from './process-group.ts';
import { changesOfHardLinks, changesOfPod, withNode } from './rsync-errors.ts';
import type { Survey } from './survey.ts';

export interface Target {
  readonly path: string;
  /** False while the pod runs. Files that change or vanish are then no error. */
  readonly isFinal: boolean;
  /** The space that must stay free on the disk. */
  readonly reserveBytes: number;
  /** Opens a connection to `sendFolder()`. A request has up to 80 letters, digits, dots, dashes and underscores. */
  connect(request: string): Promise<Duplex>;
  readonly signal: AbortSignal;
}

interface Pass {
  readonly source: Survey;
  /** `copy` compares sizes and times, and `verify` compares checksums. `prune` removes files, and copies no data. */
  readonly task: 'prune' | 'copy' | 'verify';
  /** The files to compare, or null for the whole folder. */
  readonly files: readonly string[] | null;
  onData?(bytes: number): void;
}

const spaceCheckMs = 50;
const spaceCheckBytes = 512 * 1024;
const slowDiskBytesPerSecond = 5_000_000;
const maxStallSeconds = 7 * 24 * 3600;
/** These attributes belong to a host or its file system. ACLs are copied separately. */
const localAttributes = ['security.selinux', 'security.evm', 'system.*', 'btrfs.*', 'trusted.SGI_*'];
/** Takes the place of ssh, and connects rsync to descriptor 3. Like ssh, it ends when the source has finished. */
const remoteShell = `/bin/sh -c 'exec 5<&0 2> /dev/null; cat <&5 >&3 & exec cat <&3'`;

/** Runs rsync once against the source. A verification returns the first file that differed and was copied again. */
export async function pull(target: Target, pass: Pass): Promise<string | undefined> {
  const links = handlingOfLinks(target, pass);
  const args = [...flagsOf(pass), ...links.flags, 'source::volume/', `${await realpath(target.path)}/`];
  const stop = new AbortController();
  const signal = AbortSignal.any([target.signal, stop.signal]);
  const channel = new Channel(await target.connect(`v1.rsync.${target.isFinal ? 'final' : 'live'}`), 'source', signal);
  const fromSource = new PassThrough();
  let differing: string | undefined;

  function guardSpace(): void {
    try {
      checkFreeSpace(target.path, target.reserveBytes);
    } catch (error) {
      stop.abort(error);
    }
  }

  async function listen(failed: AbortSignal): Promise<void> {
    failed.addEventListener('abort', channel.close);
    let uncheckedBytes = 0;
    for await (const chunk of channel.receive()) {
      uncheckedBytes += chunk.length;
      if (uncheckedBytes >= spaceCheckBytes) {
        uncheckedBytes = 0;
        guardSpace();
      }
      pass.onData?.(chunk.length);
      await writeIfOpen(fromSource, chunk);
    }
    fromSource.end();
  }

  async function runClient(failed: AbortSignal): Promise<void> {
    await runGroup('rsync', args, {
      signal: failed,
      tolerate: target.isFinal ? undefined : links.changes,
      async use({ input, output, extra }) {
        // Without "./", rsync takes a name that starts with # or ; for a comment.
        input.end((pass.files ?? []).map((file) => `./${file}\0`).join(''), 'latin1');
        fromSource.pipe(extra);
        extra.pipe(new Writable({ write: callbackify((chunk: Buffer, _encoding: string) => channel.send(chunk)) }));
        differing = await firstCopiedFile(output);
      },
    })
      .catch((error: Error) => {
        failed.throwIfAborted();
        throw new Error(withNode(error.message), { cause: error });
      })
      .finally(() => fromSource.destroy());
  }

  const timer = setInterval(guardSpace, spaceCheckMs);
  try {
    await together(signal, listen, runClient);
    return differing;
  } finally {
    clearInterval(timer);
    channel.close();
  }
}

function flagsOf({ source, task, files }: Pass): string[] {
  // This limit ends an rsync that hangs although both nodes respond.
  const stallSeconds = Math.min(maxStallSeconds, 600 + Math.ceil(source.sizeBytes / slowDiskBytesPerSecond));
  const flags = [
    `--rsh=${remoteShell}`,
    '--blocking-io',
    `--timeout=${stallSeconds}`,
    '--archive',
    '--numeric-ids',
    '--acls',
    '--xattrs',
    ...localAttributes.map((name) => `--filter=-x ${name}`),
    // A large file needs no space for a second copy, and is continued after an interruption.
    '--inplace',
    // Times are compared with their nanoseconds.
    '--modify-window=-1',
  ];
  if (files === null) flags.push('--delete');
  else flags.push('--files-from=-', '--from0');
  if (task === 'prune') flags.push('--max-size=0');
  if (task === 'verify') flags.push('--checksum', '--out-format=%i %n');
  // With this flag, rsync writes in small pieces, which is slower.
  if (source.holeBytes > 0) flags.push('--sparse');
  // rsync sends holes as zeros.
  if (source.holeBytes > source.diskBytes) flags.push('--compress', '--compress-level=1');
  return flags;
}

/** rsync handles hard links badly if a file cannot be opened. So it looks at them only when it has to create them. */
function handlingOfLinks({ isFinal }: Target, { source, task }: Pass): { flags: string[]; changes: Tolerance } {
  const hasHardLinks = source.inodes < source.entries;
  // With an incremental list of files, the second name of such a file would wait for ever.
  if (task === 'copy' && hasHardLinks)
    return { flags: ['--hard-links', '--no-inc-recursive'], changes: changesOfHardLinks };
  // A new file could be one of many links to the same data, and is left to the next copy.
  return { flags: task === 'verify' && !isFinal ? ['--existing'] : [], changes: changesOfPod };
}

async function firstCopiedFile(output: Readable): Promise<string | undefined> {
  let first: string | undefined;
  for await (const lines of readRecords(output, '\n')) first ??= lines.find((line) => line.startsWith('>f'));
  return first?.slice(first.indexOf(' ') + 1);
}
