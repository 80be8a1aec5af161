import { NotSimulated } from './errors.ts';

const signals = { HUP: 1, INT: 2, QUIT: 3, ABRT: 6, KILL: 9, USR1: 10, USR2: 12, PIPE: 13, ALRM: 14, TERM: 15 };
export type SignalName = keyof typeof signals;

/** Returns the exit code of a process that a signal has ended, such as 137 for KILL. */
export function exitCodeForSignal(name: SignalName): number {
  return 128 + signals[name];
}

/** Parses a name or a number: `TERM`, `sigterm` or `15`. The number 0 is 'EXIT', which is never sent. */
export function parseSignal(text: string): SignalName | 'EXIT' {
  const wanted = text.toUpperCase().replace(/^SIG/, '');
  if (wanted === 'EXIT' || wanted === '0') return 'EXIT';
  for (const [name, number] of Object.entries(signals)) {
    if (wanted === name || wanted === String(number)) return name as SignalName;
  }
  throw new NotSimulated(`the signal ${text}`);
}
