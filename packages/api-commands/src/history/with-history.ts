import type { CommandEntry } from '@wherry/command-line';

/** Adds the flag --at to kubectl's commands `get` and `diff`. */
export function withHistory(entries: readonly CommandEntry[]): CommandEntry[] {
  return entries.map((entry) => {
    if (entry.name !== 'get' && entry.name !== 'diff') return entry;
    return {
      ...entry,
      load: async () => {
        const [command, { diffWithHistory, getWithHistory }] = await Promise.all([
          entry.load(),
          import('./history-commands.ts'),
        ]);
        return entry.name === 'get' ? getWithHistory(command) : diffWithHistory(command);
      },
    };
  });
}
