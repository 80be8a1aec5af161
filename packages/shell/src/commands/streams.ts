import { splitOnce } from '../kernel/bytes.ts';
import { CommandError, NotSimulated, withErrorPrefix } from '../kernel/errors.ts';
import { access } from '../kernel/file-system.ts';
import { checkSize, chunkBytes } from '../kernel/limits.ts';
import { chunks, findEntry, lines, open, readAll, readLine } from '../kernel/open-files.ts';
import { untilAborted } from '../kernel/streams.ts';
import type { OpenFile, Task } from '../kernel/task.ts';
import { cannotOpen, inputs, Options, parseCount } from './arguments.ts';

export async function cat(task: Task): Promise<void> {
  const options = new Options(task, 'n');
  let number = 0;
  for await (const [file] of inputs(task, options.operands, cannotOpen)) {
    await task.attempt('', async () => {
      if (!options.has('n')) for await (const bytes of chunks(task, file)) await task.print(bytes);
      else for await (const line of lines(task, file)) await task.print(`${String(++number).padStart(6)}\t${line}\n`);
    });
  }
}

export async function tee(task: Task): Promise<void> {
  const options = new Options(task, 'a');
  const files: (OpenFile | undefined)[] = [task.file(1)];
  const mode = options.has('a') ? 'append' : 'write';
  for (const name of options.operands) files.push(await task.attempt(name, () => open(task, name, mode)));
  for await (const bytes of chunks(task, task.file(0)))
    for (const file of files) if (file) await task.write(file, bytes);
}

export async function yes(task: Task): Promise<void> {
  const line = `${task.args.length > 0 ? task.args.join(' ') : 'y'}\n`;
  for (;;) await task.print(line.repeat(chunkBytes / line.length) || line);
}

export async function clear(task: Task): Promise<void> {
  await task.print('\x1b[H\x1b[J');
}

export async function seq(task: Task): Promise<void> {
  const options = new Options(task, '+ w s=');
  const texts = options.expect(1, 3);
  const bad = texts.find((text) => text.length > 40 || Number.isNaN(Number(text || NaN)));
  if (bad !== undefined) throw new CommandError(`invalid number '${bad}'`);
  const last = Number(texts.at(-1));
  const [first = 1, step = 1] = texts.slice(0, -1).map(Number);
  const places = Math.max(0, ...texts.slice(0, -1).map((text) => text.split('.')[1]?.length ?? 0));
  const digits = Math.max(...texts.map((text) => text.split('.')[0]!.length));
  const width = options.has('w') ? digits + (places && places + 1) : 0;
  const isInRange = (value: number) => (step < 0 ? value >= last : value <= last);
  for (let index = 0; isInRange(first + index * step); index++) {
    const separator = isInRange(first + (index + 1) * step) ? options.get('s') : undefined;
    await task.print((first + index * step).toFixed(places).padStart(width, '0') + (separator ?? '\n'));
  }
}

export async function base64(task: Task): Promise<void> {
  const options = new Options(task, 'd|decode w=');
  for await (const [file] of inputs(task, options.expect(0, 1))) {
    const data = await readAll(task, file);
    if (options.has('d')) {
      const text = data.replace(/[^A-Za-z\d+/=]/g, '');
      const parts = text.slice(0, text.length - (text.length % 4)).split(/=+/);
      for (const part of parts) await task.print(atob(part.length % 4 === 1 ? part.slice(0, -1) : part));
      if (text.length % 4 !== 0) throw new CommandError('truncated input');
    } else {
      const text = btoa(data);
      const width = options.count('w', 76);
      if (width === 0) return task.print(text);
      for (let at = 0; at < text.length; at += width) await task.print(`${text.slice(at, at + width)}\n`);
    }
  }
}

export async function dd(task: Task): Promise<void> {
  const unknown = task.args.find((arg) => !/^(if=|of=|bs=|count=|status=none$)/.test(arg));
  if (unknown !== undefined) throw new NotSimulated(`the option ${unknown} of dd`);
  const {
    if: from,
    of: to,
    bs = '512',
    count,
    status,
  } = Object.fromEntries(task.args.map((arg) => splitOnce(arg, '=')));
  const blockBytes = parseCount(bs);
  if (blockBytes === 0) throw new CommandError(`invalid number '${bs}'`);
  const source = from ? withErrorPrefix(cannotOpen(from), () => open(task, from)) : task.file(0);
  const target = to ? withErrorPrefix(cannotOpen(to), () => open(task, to, 'write')) : task.file(1);
  const copied = await copy(task, source, target, count ? parseCount(count) * blockBytes : Infinity, 'bytes');
  const records = `${Math.floor(copied / blockBytes)}+${Math.sign(copied % blockBytes)} records`;
  if (!status) await task.printError(`${records} in\n${records} out\n`);
}

export async function head(task: Task): Promise<void> {
  const { options, amount, unit, announce } = parseExcerpt(task, '');
  for await (const [file, name] of inputs(task, options.operands)) {
    await announce(name);
    if (!amount.startsWith('-')) await copy(task, file, task.file(1), parseCount(amount), unit);
    else {
      const data = await readAll(task, file);
      await task.print(data.slice(0, startOfLast(data, parseCount(amount.slice(1)), unit)));
    }
  }
}

export async function tail(task: Task): Promise<void> {
  const { options, amount, unit, announce } = parseExcerpt(task, 'f F');
  const count = parseCount(amount.replace(/^-/, ''));
  const offsets = new Map<string, number>();
  for await (const [file, name] of inputs(task, options.operands, cannotOpen)) {
    await announce(name);
    let offset = 0;
    let last = '';
    if (amount.startsWith('+')) {
      offset = await copy(task, file, { write() {} }, count - 1, unit);
      offset += await copy(task, file, task.file(1), Infinity, 'bytes');
    } else {
      for await (const bytes of chunks(task, file)) {
        const start = startOfLast((last += bytes), count, unit);
        task.hold(bytes.length - start);
        checkSize((last = last.slice(start)).length);
        offset += bytes.length;
      }
    }
    await task.print(last);
    offsets.set(name, offset);
  }
  if (offsets.size === 0 && !options.has('F')) throw new CommandError('no files');
  if (options.has('f') || options.has('F')) await follow(task, options, offsets, announce);
}

type Unit = 'bytes' | 'lines';
type Announce = (name: string) => Promise<void>;

function parseExcerpt(task: Task, moreOptions: string) {
  const args = task.args.map((arg, index) => (index === 0 ? arg.replace(/^-(?=\d)|^(?=\+\d)/, '-n') : arg));
  const options = new Options({ name: task.name, args }, `n= c= q ${moreOptions}`);
  const unit: Unit = options.has('c') ? 'bytes' : 'lines';
  let current: string | undefined;
  const announce: Announce = async (name) => {
    if (options.operands.length < 2 || options.has('q') || name === current) return;
    await task.print(`${current === undefined ? '' : '\n'}==> ${name} <==\n`);
    current = name;
  };
  return { options, unit, announce, amount: options.get('c') ?? options.get('n') ?? '10' };
}

/** Returns the number of bytes that were copied. */
async function copy(task: Task, from: OpenFile, to: OpenFile, count: number, unit: Unit): Promise<number> {
  let copied = 0;
  for (let line = 0; (unit === 'lines' ? line : copied) < count; line++) {
    const bytes = await (unit === 'lines' ? readLine(task, from) : task.read(from));
    if (bytes === undefined) break;
    const wanted = unit === 'lines' ? bytes : bytes.slice(0, count - copied);
    from.unread = bytes.slice(wanted.length) + from.unread;
    await task.write(to, wanted);
    copied += wanted.length;
  }
  return copied;
}

function startOfLast(data: string, count: number, unit: Unit): number {
  if (unit === 'bytes') return Math.max(0, data.length - count);
  let start = data.length;
  for (let line = 0; line < count && start > 0; line++) start = start === 1 ? 0 : data.lastIndexOf('\n', start - 2) + 1;
  return start;
}

async function follow(task: Task, options: Options, offsets: Map<string, number>, announce: Announce): Promise<void> {
  const names = options.expect(0, 100).filter((name) => options.has('F') || offsets.has(name));
  const followOne = async (name: string) => {
    const path = task.path(name);
    let { volume, inode } = task.files.locate(path);
    for (let offset = offsets.get(name) ?? 0; ; ) {
      const latest = task.files.locate(path).inode;
      if (options.has('F') && (latest !== inode || !offsets.has(name)) && findEntry(task, name, access.read)) {
        await task.printError(`tail: ${name} has ${inode ? 'been replaced' : 'appeared'}; following end of new file\n`);
        [inode, offset] = [latest, 0];
        offsets.set(name, 0);
      }
      const data = (offsets.has(name) && inode?.entry.data) || '';
      if (data.length < offset) offset = 0;
      const fresh = data.slice(offset, offset + chunkBytes);
      offset += fresh.length;
      if (fresh === '') await volume.changed.wait(task.signal);
      else await (printing = printing.then(() => announce(name)).then(() => task.print(fresh)));
    }
  };
  // The files take turns, so that the output of each follows its own heading.
  let printing = Promise.resolve();
  await Promise.all([untilAborted(task.signal), ...names.filter((name) => name !== '/dev/null').map(followOne)]);
}
