import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, statfsSync, statSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { eventually } from '@wherry/harness/wait';
import { readMountTable } from '@wherry/host';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { FolderCopy } from './testing/folder-copy.ts';
import { createMark } from './change-mark.ts';

const mebibyte = 2 ** 20;
const asRoot = describe.runIf(process.getuid?.() === 0);
// /tmp is often a tmpfs, on which every call verifies all files.
const parent = '/var/tmp';
const hasMarks = (await createMark(parent)) !== '';
let copy: FolderCopy;

beforeEach(() => {
  copy = new FolderCopy(mkdtempSync(join(parent, 'copy %PATH% ')));
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  const left = processes();
  for (const { path } of readMountTable()) if (path.startsWith(`${copy.dir}/`)) execFileSync('umount', [path]);
  execFileSync('rm', ['-rf', copy.dir]);
  expect(left).toEqual([]);
});

asRoot('a copy', () => {
  test.each([0, 2])('keeps all kinds of files and attributes, after %d calls in advance', async (calls) => {
    sh(`mkdir -p dir/empty; echo text > dir/file; ln dir/file hard; ln -s /etc/passwd soft; mkfifo fifo; mknod null c 1 3
      for name in '#a' ';b' -c $'new\\nline' $'\\xff' '*' ' ' 'a\\b' '[x]'; do echo text > "./$name"; done
      truncate -s 64M sparse; echo end >> sparse
      chown -h 1234:4000000000 . hard soft; chmod 4750 hard; chmod 2770 .
      setfacl -m u:77:r hard; setfacl -d -m g:78:rx dir; setfattr -n user.a -v "$(seq 99)" hard .; setfattr -n trusted.b dir
      setfattr -n security.capability -v 0sAQAAAgAgAAAAAAAAAAAAAAAAAAA= hard`);
    for (let call = 0; call < calls; call++) await copy.receive({ isFinal: false });
    const onProgress = vi.fn();
    await expectExactCopy({ onProgress });
    expect(statSync(join(copy.dir, 'disk/target/sparse')).blocks).toBeLessThan(100);
    expect(copy.sentBytes).toBeLessThan(mebibyte);
    expect(new Set(onProgress.mock.calls.map(([{ activity }]) => activity))).toEqual(new Set(['copying', 'verifying']));
  });

  test('of an empty folder is empty', () => expectExactCopy());

  test('of empty files reports growing progress without a total', async () => {
    sh('touch {1..100}');
    const onProgress = vi.fn();
    await expectExactCopy({ onProgress });
    expect(onProgress).toHaveBeenCalledWith({ activity: 'copying', bytes: expect.toSatisfy((bytes) => bytes > 1000) });
  });

  test('leaves SELinux labels to the target', async () => {
    sh('touch file; setfattr -n security.selinux -v system_u:object_r:etc_t:s0 file');
    await copy.receive();
    expect(sh('getfattr -d -m - file', 'disk/target')).not.toContain('etc_t');
  });

  test.each([
    ['content of the same size and time', 'echo 3 > a/in/file; touch -d @5 a/in/file'],
    ['swapped directories', 'mv a c; mv b a; mv c b'],
    ['swapped files', 'mv a/in/file c; mv b/in/file a/in; mv c b/in/file'],
    ['a hard link that became a copy', 'rm two; cp -p one two'],
    ['a hard link that became another file', 'rm two; echo other > two'],
    ['a new hard link', 'ln -f a/in/file b/in/file'],
    ['changed types and removed files', 'rm -r a b one; echo > a; mkdir one'],
    ['changed attributes', 'setfattr -x user.a one; chown 5 a; setfacl -m u:7:r b; touch -d @5.5 a/in/file'],
    ['damage on the target', 'cd ../disk/target; echo 3 > a/in/file; touch -d @5 a/in/file extra'],
    ['damaged work files', 'truncate -s 30 ../work/*; echo 3 > a/in/file; touch -d @5 a/in/file'],
  ])('follows %s', async (_, change) => {
    sh(`mkdir -p {a,b}/in; echo 1 > a/in/file; echo 2 > b/in/file; touch -d @5 */in/file
      echo linked > one; ln one two; setfattr -n user.a one`);
    await copy.receive({ isFinal: false });
    sh(change);
    await expectExactCopy();
  });

  test.each(['the disk', 'tmpfs'])('follows writes to a mapped file on %s', async (place) => {
    if (place === 'tmpfs') sh('mount -t tmpfs tmpfs source', '.');
    sh('echo 0 > file');
    const script = `import mmap, os, sys
page = mmap.mmap(os.open('file', os.O_RDWR), 0)
for line in sys.stdin: page[0] += 1; os.write(1, b'.')`;
    const writer = spawn('python3', ['-c', script], { cwd: join(copy.dir, 'source') });
    writer.stdin.write('\n');
    await once(writer.stdout, 'data');
    sh('touch -d @5 file');
    await copy.receive({ isFinal: false }).finally(() => writer.stdin.end('\n'));
    await once(writer, 'exit');
    await expectExactCopy();
    expect(sh('cat file', 'disk/target')).toBe('2\n');
  });

  test.runIf(hasMarks)('verifies only changed files again, unless the clock was set', async () => {
    sh('mkdir dir; echo 1 > dir/cold; echo 1 > dir/hot');
    await copy.receive({ isFinal: false });
    sh('echo 2 > dir/hot; echo 1 > dir/new');
    replaceRsync('case $* in *files-from*) tee "$0.list" | rsync "$@" ;; *) exec rsync "$@" ;; esac');
    const verified = (): string => sh('sort -z rsync.list | xargs -0', 'bin').trim();
    await expectExactCopy();
    expect(verified()).toBe('./dir/hot ./dir/new');
    const now = Date.now;
    vi.spyOn(Date, 'now').mockImplementation(() => now() + 5000);
    await expectExactCopy();
    expect(verified()).toBe('./dir/cold ./dir/hot ./dir/new');
  });

  test('verifies all files if the changed ones are too many to list', async () => {
    sh(`deep=$(printf '%0250d/' {1..15}); mkdir -p $deep; echo 1 > file; touch -d @5 file`);
    await copy.receive({ isFinal: false });
    sh(`echo 2 > file; touch -d @5 file; cd $(printf '%0250d/' {1..15}); touch {1..600}`);
    await expectExactCopy();
  });

  test('needs no space for two copies of a file that was moved', async () => {
    sh('mount -t tmpfs -o size=3M none ../disk/target; mkdir -p a z/{1..3000}; head -c 2M /dev/zero > z/999/large');
    await copy.receive({ isFinal: false });
    sh('mv z/999/large a');
    await expectExactCopy();
  });

  test('writes nothing through a link that has become a directory', async () => {
    sh('mkdir ../outside; ln -s "$PWD/../outside" dir; ln -s "$PWD/../outside/file" file');
    await copy.receive({ isFinal: false });
    sh('rm dir file; mkdir dir; echo > dir/file; echo > file');
    await expectExactCopy();
    expect(sh('ls ../outside')).toBe('');
  });

  test('reads nothing through a link that replaces a directory during the call', async () => {
    sh('mkdir dir ../outside; echo public > dir/file; echo secret > ../outside/file');
    const swap = (): string => sh('rm -r dir; ln -s "$PWD/../outside" dir');
    await copy.receive({ isFinal: false, onProgress: ({ activity }) => activity === 'verifying' && swap() });
    expect(sh('cat dir/file', 'disk/target')).toBe('public\n');
    await expectExactCopy();
  });

  test.each([0, 1])('tolerates hard links that vanish during the call, after %d earlier calls', async (calls) => {
    sh('echo old > link1; for n in 2 3 4; do ln link1 link$n; done');
    if (calls > 0) await copy.receive({ isFinal: false });
    sh('echo changed > link1; head -c 32M /dev/zero > first');
    const remove = vi.fn().mockImplementationOnce(() => sh('rm link*'));
    await copy.receive({ isFinal: false, onProgress: ({ bytes }) => bytes > 8 * mebibyte && remove() });
    expect(remove).toHaveBeenCalled();
    await expectExactCopy();
  });

  test('tolerates a pod that keeps replacing its files', async () => {
    const script = `while [ ! -e ../stop ]; do
      mkdir -p a/b; for n in {1..30}; do echo $RANDOM > a/b/$n; done; ln a/b/1 a/hard; head -c 1M /dev/zero > large
      rm -rf c; mv a c; ln -s /absent a; : > large; rm a; echo > a; rm a; done`;
    const ended = once(spawn('bash', ['-c', script], { cwd: join(copy.dir, 'source') }), 'exit');
    try {
      for (let call = 0; call < 5; call++) await copy.receive({ isFinal: false });
    } finally {
      sh('touch ../stop');
      await ended;
    }
    await expectExactCopy();
  });
});

asRoot('an interrupted copy', () => {
  test.each([
    ['target', 'stopped'],
    ['source', 'the connection to the source node was lost'],
  ])('continues a large file after the %s was stopped', async (side, message) => {
    sh('head -c 32M /dev/urandom > large');
    const stop = new AbortController();
    const { signal } = stop;
    const first = copy.receive({
      ...(side === 'target' ? { signal } : { connect: (request) => copy.connect(request, signal) }),
      onProgress: ({ bytes }) => bytes > 20 * mebibyte && stop.abort(new Error('stopped')),
    });
    await expect(first).rejects.toThrow(message);
    await expectExactCopy();
    expect(copy.sentBytes).toBeLessThan(16 * mebibyte);
  });

  test('leaves no process after a kill -9, even if rsync is busy', async () => {
    replaceRsync('tail -f "$0" > /dev/null & wait');
    const script = `const { FolderCopy } = await import('./testing/folder-copy.ts');
      await new FolderCopy(process.argv[1]).receive();`;
    const kubelet = spawn(process.execPath, ['-e', script, copy.dir], { cwd: import.meta.dirname });
    await eventually(() => processes().filter((command) => command.startsWith('tail')).length === 2);
    kubelet.kill('SIGKILL');
    await eventually(() => processes().length === 0);
  });

  test('ends if the source is silent', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const [stream, silent] = await copy.socketPair();
    const connect = async (request: string): Promise<Socket> =>
      request === 'v1.rsync.final' ? stream : copy.connect(request);
    silent.once('data', () => vi.advanceTimersByTime(60_000));
    await expect(copy.receive({ connect })).rejects.toThrow('the source node has not responded for 60 seconds');
  });

  test('ends if the target is silent', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    await once(await copy.connect('v1.rsync.final'), 'data');
    vi.advanceTimersByTime(60_000);
    await copy.waitForSource();
    expect(copy.sourceErrors).toEqual(['the target node has not responded for 60 seconds']);
  });
});

asRoot('one clear error', () => {
  const disk = (options: string): string => `mount ${options} none ../disk; mkdir ../disk/target`;

  test.each([
    [
      'a full disk',
      `${disk('-t tmpfs -o size=8M')}; head -c 5M /dev/zero > a`,
      /too full: the volume needs \d MiB more/,
    ],
    ['missing inodes', `${disk('-t tmpfs -o nr_inodes=20')}; touch {1..30}`, /has too few inodes/],
    ['a missing folder', 'rmdir ../source', /^on the source node, the folder .* is missing/],
    ['a mount', 'mkdir a; mount --bind ../work a', /^on the source node, a file system is mounted inside the volume/],
    ['a long path', `mkdir -p $(printf '%0250d/' {1..20})`, /^on the source node, the path .* longer than 4000 bytes/],
  ])('reports %s before anything is copied', async (_, setUp, message) => {
    sh(setUp);
    await expect(copy.receive({ isFinal: false, reserveBytes: 4 * mebibyte })).rejects.toThrow(message);
    expect(sh('ls', 'disk/target')).toBe('');
  });

  test('reports a folder with a limit of its own', async () => {
    sh('mount -t tmpfs -o size=1M none ../disk/target; head -c 8M /dev/zero > large');
    await expect(copy.receive({ isFinal: false })).rejects.toThrow(/^on the target node, .*No space left on device/);
  });

  test('stops a volume that grows before it takes the reserve', async () => {
    sh(disk('-t tmpfs -o size=200M'));
    const onProgress = vi.fn().mockImplementationOnce(() => sh('head -c 40M /dev/zero > large'));
    const reserveBytes = 180 * mebibyte;
    await expect(copy.receive({ isFinal: false, reserveBytes, onProgress })).rejects.toThrow('is too full');
    const { bavail, bsize } = statfsSync(join(copy.dir, 'disk'));
    expect(bavail * bsize).toBeGreaterThan(reserveBytes);
  });

  test.each(['setfattr -n user.a', 'setfacl -m u:7:r'])(
    'reports a target that cannot store the result of %s',
    async (set) => {
      sh(`${disk('-t ramfs')}; touch file`);
      await expectExactCopy();
      sh(`${set} file`);
      await expect(copy.receive({ isFinal: false })).rejects.toThrow(/file.*Operation not supported/);
    },
  );

  test.each([
    ['source', '=', /^on the source node, rsync is not installed: install the package rsync$/],
    ['target', '!=', /^on the target node, rsync is not installed: install the package rsync$/],
  ])('reports a missing rsync on the %s', async (_, operator, message) => {
    replaceRsync(`[ "$1" ${operator} --server ] && PATH=/absent; exec rsync "$@"`);
    await expect(copy.receive()).rejects.toThrow(message);
  });

  test.each([
    ['an unreadable file', '-dac_override,-dac_read_search', /^on the source node, .*secret.*Permission denied/],
    ['a source that cannot confine rsync', '-sys_chroot', /^on the source node, .*chroot/],
  ])('reports %s', async (_, capabilities, message) => {
    sh('echo > secret; chmod 0 secret');
    replaceRsync(`exec setpriv --bounding-set=${capabilities} rsync "$@"`);
    await expect(copy.receive({ isFinal: false })).rejects.toThrow(message);
  });

  test('reports a file that keeps changing in the final call', async () => {
    sh('echo > file');
    await expect(copy.receive({ onProgress: () => sh('echo >> file') })).rejects.toThrow('"file" differed 3 times');
  });

  test('rejects an unknown request', async () => {
    await expect(copy.receive({ connect: () => copy.connect('--help') })).rejects.toThrow('the request is unknown');
  });

  test('rejects a target that asks to remove the files of the source', async () => {
    sh('echo > file');
    replaceRsync('[ "$1" = --server ] || set -- --remove-source-files "$@"; exec rsync "$@"');
    await expect(copy.receive()).rejects.toThrow('remove-source-files');
    expect(sh('ls')).toBe('file\n');
  });
});

function sh(script: string, folder = 'source'): string {
  return execFileSync('bash', ['-ec', script], {
    cwd: join(copy.dir, folder),
    encoding: 'latin1',
    maxBuffer: 64 * mebibyte,
  });
}

async function expectExactCopy(options: Parameters<FolderCopy['receive']>[0] = {}): Promise<void> {
  await copy.receive(options);
  const listing = `find . -printf '%p %y %U:%G %m %n %T@ %l\\n' | sort
    find . -type f -exec cksum {} + | sort
    find . -print0 | sort -z | xargs -0 getfattr -h -d -m -`;
  expect(sh(listing, 'disk/target')).toBe(sh(listing));
  expect(copy.sourceErrors).toEqual([]);
}

/** Puts a script in front of rsync. In the script, `rsync` is the real program. */
function replaceRsync(script: string): void {
  sh(`mkdir bin; cat > bin/rsync << 'END'\n#!/bin/sh\nPATH=\${PATH#*:}\n${script}\nEND\nchmod +x bin/rsync`, '.');
  vi.stubEnv('PATH', `${copy.dir}/bin:${process.env['PATH']}`);
}

function processes(): string[] {
  const commands = execFileSync('ps', ['-e', '-ww', '-o', 'args='], { encoding: 'utf8' }).split('\n');
  return commands.filter((command) => command.includes(copy.dir));
}
