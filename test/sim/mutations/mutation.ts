/**
 * A deliberate bug. The list was written before the simulator was tuned, and the edits were added when the source
 * existed.
 */
export interface Mutation {
  /** The name in kebab case. */
  name: string;
  /** The part of the code with the bug. */
  part: 'raft core' | 'raft runner' | 'store core' | 'store shell';
  /** The effect of the bug. */
  does: string;
  /** The published bug on which it is based, if there is one. */
  published?: { where: string; what: string };
  edits: Edit[];
}

/** Replaces a text that must occur exactly once in the file. */
export interface Edit {
  /** Path from the root of the repository. */
  file: string;
  find: string;
  replace: string;
}

/** Fails unless the text is found exactly once, because the source has changed then and the bug must be updated. */
export function applyEdit(source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find);
  if (parts.length !== 2) throw new Error(`found ${parts.length - 1} times in ${file}: ${find}`);
  return parts.join(replace);
}
