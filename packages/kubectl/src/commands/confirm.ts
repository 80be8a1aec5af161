import { addAbortSignal } from 'node:stream';
import type { Invocation } from '@wherry/command-line';
import { readLines } from '../resources/watch.ts';

/** Asks a question, and returns whether the next line of standard input is `y`. */
export async function confirm({ io, out }: Pick<Invocation, 'io' | 'out'>, question: string): Promise<boolean> {
  out(`${question} (y/N): `);
  for await (const line of readLines(addAbortSignal(io.signal, io.stdin))) return line.trim().toLowerCase() === 'y';
  return false;
}
