import { NotSimulated } from '../kernel/errors.ts';
import { checkSize, chunkBytes } from '../kernel/limits.ts';
import type { Task } from '../kernel/task.ts';
import { Options } from './arguments.ts';

const days = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const months = 'January February March April May June July August September October November December'.split(' ');

export async function date(task: Task): Promise<void> {
  const args = task.args.map((arg) => arg.replace(/^-I(date)?$/, '+%F').replace(/^-Is(econds)?$/, '+%FT%T+00:00'));
  const options = new Options({ name: 'date', args }, 'u|utc R d|date=');
  const [format = options.has('R') ? '+%a, %d %b %Y %T %z' : '+%a %b %e %T %Z %Y'] = options.expect(0, 1);
  if (!format.startsWith('+')) throw new NotSimulated('setting the date');
  const zone = task.env.get('TZ') || 'UTC';
  if (!options.has('u') && !/^(Etc\/)?UTC0?$/.test(zone)) throw new NotSimulated(`the time zone ${zone}`);
  const given = options.get('d');
  await task.print(`${formatDate(format.slice(1), given ? parseDate(given) : task.system.clock.epochMs())}\n`);
}

/** Formats a time in UTC, as strftime does. */
export function formatDate(format: string, epochMs: number): string {
  checkSize(format.length, chunkBytes);
  const time = new Date(epochMs);
  const [Y = '', m, d = '', H, M, S] = time.toISOString().split(/\D/);
  const A = days[time.getUTCDay()]!;
  const B = months[time.getUTCMonth()]!;
  const a = A.slice(0, 3);
  const b = B.slice(0, 3);
  const y = Y.slice(2);
  const e = d.replace(/^0/, ' ');
  const F = `${Y}-${m}-${d}`;
  const T = `${H}:${M}:${S}`;
  const D = `${m}/${d}/${y}`;
  const R = `${H}:${M}`;
  const I = String(Number(H) % 12 || 12).padStart(2, '0');
  const p = Number(H) < 12 ? 'AM' : 'PM';
  const s = Math.floor(epochMs / 1000);
  const w = time.getUTCDay();
  const fields = { Y, m, d, H, M, S, A, B, a, b, y, e, F, T, D, R, I, p, s, w, u: w || 7, Z: 'UTC', z: '+0000' };
  return format.replace(/%(.)/g, (all, letter: string) => {
    const field = { ...fields, n: '\n', t: '\t', '%': '%' }[letter];
    if (field === undefined) throw new NotSimulated(`the format ${all} of date`);
    return String(field);
  });
}

function parseDate(text: string): number {
  if (/^@\d{1,11}$/.test(text)) return Number(text.slice(1)) * 1000;
  const [, day, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d(?::\d\d)?))?$/.exec(text) ?? [];
  const epochMs = day ? Date.parse(`${day}T${time}Z`) : NaN;
  if (Number.isNaN(epochMs)) throw new NotSimulated(`the date '${text}'`);
  return epochMs;
}
