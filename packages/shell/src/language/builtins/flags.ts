import { Words } from '../../commands/words.ts';
import { NotSimulated } from '../../kernel/errors.ts';
import type { Shell } from '../shell.ts';

/** The flag for each NAME of `-o NAME`. */
const longFlags = new Map(
  Object.entries({ errexit: 'e', nounset: 'u', xtrace: 'x', allexport: 'a', noglob: 'f', pipefail: 'pipefail' }),
);

/**
 * Applies the options of `set` or `sh`, and returns the other arguments.
 * `-e` turns a flag on, and `+e` turns it off. Each `o` takes a name from the next argument: `-euo pipefail`.
 */
export function applyFlags(shell: Shell, command: string, args: string[], letters = 'euxaf'): string[] {
  const words = new Words(args);
  const flagFor = (letter: string, arg: string): string => {
    if (letters.includes(letter)) return letter;
    const longName = letter === 'o' ? words.take() : undefined;
    const flag = longName && longFlags.get(longName);
    if (flag) return flag;
    const option = letter === '-' ? arg : `-${letter}`;
    throw new NotSimulated(`the option ${longName ?? option} of ${command}`);
  };
  for (;;) {
    const arg = words.takeIf((word) => /^[-+]/.test(word));
    if (arg === undefined || arg === '--' || arg === '-') return words.rest();
    for (const letter of arg.slice(1)) {
      const flag = flagFor(letter, arg);
      if (arg.startsWith('-')) shell.flags.add(flag);
      else shell.flags.delete(flag);
    }
  }
}
