import { RE2JS } from 're2js';
import { canInterrupt, CpuLimitError, interruptAfterCpuTime } from './cpu-limit.ts';

/**
 * Matching needs at most the length of the text times the size of the compiled pattern in steps. Up to this number, it
 * takes a few milliseconds and needs no timer.
 */
const shortMatchSteps = 200_000;
/** A browser cannot end a search, so it starts none that could take more than a few seconds. */
const maxUninterruptedSteps = 20_000_000;
/** Compiling a pattern up to this length is fast, unless it has a large count of repetitions. */
const shortPattern = 256;

/**
 * Compiled patterns, the least recently used first. Definitions repeat a few patterns many times, and compiling one
 * takes most of a millisecond. `bytes` estimates their memory, which grows with the texts that they have matched.
 */
const cache = new Map<string, { readonly compiled: RE2JS; bytes: number }>();
let cachedBytes = 0;
const maxCachedBytes = 64 * 1024 * 1024;
const bytesPerInstruction = 300;
const bytesPerState = 200;
/** The library's limit for the states of one pattern. */
const maxStateBytes = 8 * 1024 * 1024;
const minBytes = 16 * 1024;

/**
 * Compiles a regular expression that is matched in linear time (RE2).
 * @throws {Error} with Go's message if the expression is invalid
 */
export function compilePattern(pattern: string): RE2JS {
  const known = cache.get(pattern);
  if (known !== undefined) {
    cache.delete(pattern);
    cache.set(pattern, known);
    return known.compiled;
  }
  const compile = () => RE2JS.compile(pattern);
  const isShort = pattern.length <= shortPattern && !/\{[\d,]*\d\d\d|\)\{|\(\?[a-zA-Z]*i/.test(pattern);
  const compiled = isShort ? compile() : interruptAfterCpuTime('compiling the pattern', compile);
  add(pattern, compiled, minBytes + bytesPerInstruction * compiled.programSize());
  return compiled;
}

/**
 * Returns whether a text contains a match of a pattern.
 * @throws {CpuLimitError} if both are too large
 */
export function matchesPattern(pattern: string, text: string): boolean {
  return withPattern(pattern, text, (compiled) => compiled.test(text));
}

/**
 * Runs a function that passes over a text once with a pattern. The function may be interrupted and called again.
 * @throws {CpuLimitError} if both are too large
 */
export function withPattern<T>(pattern: string, text: string, search: (compiled: RE2JS) => T): T {
  const compiled = compilePattern(pattern);
  const steps = text.length * compiled.programSize();
  // The library keeps up to one state for each character, with up to one number for each instruction.
  charge(pattern, Math.min(4 * steps + bytesPerState * text.length, maxStateBytes - (cache.get(pattern)?.bytes ?? 0)));
  if (steps <= shortMatchSteps) return search(compiled);
  if (!canInterrupt && steps > maxUninterruptedSteps) throw new CpuLimitError('matching the pattern');
  // An interrupted search can leave the states incomplete, so the pattern returns to the cache only after a whole one.
  const entry = cache.get(pattern);
  remove(pattern);
  let attempts = 0;
  const found = interruptAfterCpuTime('matching the pattern', () =>
    search(attempts++ === 0 ? compiled : RE2JS.compile(pattern)),
  );
  if (attempts === 1 && entry !== undefined) add(pattern, compiled, entry.bytes);
  return found;
}

function add(pattern: string, compiled: RE2JS, bytes: number): void {
  cache.set(pattern, { compiled, bytes: 0 });
  charge(pattern, bytes);
}

function remove(pattern: string): void {
  cachedBytes -= cache.get(pattern)?.bytes ?? 0;
  cache.delete(pattern);
}

function charge(pattern: string, bytes: number): void {
  const entry = cache.get(pattern);
  if (entry === undefined || bytes <= 0) return;
  entry.bytes += bytes;
  cachedBytes += bytes;
  for (const oldest of cache.keys()) {
    if (cachedBytes <= maxCachedBytes) return;
    remove(oldest);
  }
}
