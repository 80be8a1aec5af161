/** Quotes a text, if necessary, so that bash, dash and zsh read it as one word without any expansion. */
export function shellWord(text: string): string {
  // zsh replaces a word that starts with `=` by the path of a program.
  return /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
