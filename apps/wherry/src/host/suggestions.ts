import { typedCommand } from '@wherry/bundle/typed-command';
import { isOnPath } from './packages.ts';

export type Suggestion = readonly [command: string, effect?: string];

/** Formats commands that the user can paste, each with its effect as a comment. */
export function formatSuggestions(suggestions: readonly Suggestion[]): string {
  const width = Math.max(...suggestions.map(([command, effect]) => (effect === undefined ? 0 : command.length)));
  return suggestions
    .map(([command, effect]) => (effect === undefined ? `  ${command}\n` : `  ${command.padEnd(width)} # ${effect}\n`))
    .join('');
}

/** kubectl is optional, because Wherry has the same commands. */
export function kubectlCommand(): string {
  return isOnPath('kubectl') ? 'kubectl' : typedCommand();
}

/** Quotes a command for a sentence. A command with sudo can have double quotes itself. */
export function quotedCommand(command: string): string {
  return command.includes('"') ? `'${command}'` : `"${command}"`;
}
