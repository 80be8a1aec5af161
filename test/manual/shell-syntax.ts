import { type Command, forEachChild, parse, type SyntaxNode } from 'unbash';

/** Returns the words of each simple command, also in substitutions. A wrapper such as `sudo` is left out. */
export function commandsOf(script: string): string[][] {
  const commands = nodesOf(parse(script)).filter((node) => node.type === 'Command');
  return commands.map((command) => withoutWrappers(wordsOfCommand(command))).filter((words) => words.length > 0);
}

/** Returns all words of a script, also those of assignments, loops and redirections. */
export function wordsOf(script: string): string[] {
  return nodesOf(parse(script)).flatMap((node) => (node.type === 'Word' ? node.value : []));
}

export function firstHereDocument(script: string): string | undefined {
  return nodesOf(parse(script)).find((node) => node.type === 'HereDoc')?.body.text;
}

/** Returns a node after all of its descendants, so that a substitution precedes its command. */
function nodesOf(node: SyntaxNode): SyntaxNode[] {
  const descendants: SyntaxNode[] = [];
  forEachChild(node, (child) => descendants.push(...nodesOf(child)));
  return [...descendants, node];
}

function wordsOfCommand({ name, args }: Command): string[] {
  if (name === undefined) return [];
  return [name, ...args].map((word) => (word.type === 'Word' ? word.value : word.text));
}

function withoutWrappers(words: string[]): string[] {
  const [first = ''] = words;
  if (first === 'timeout') return withoutWrappers(words.slice(2));
  const isVariableForSudo = /^\w+=/.test(first);
  if (first === 'exec' || first === 'sudo' || isVariableForSudo) return withoutWrappers(words.slice(1));
  return words;
}
