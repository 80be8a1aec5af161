/** Characters that control a terminal, end a line, or cannot be seen. */
const invisible = /(?! )[\p{C}\p{Z}]/u;

/**
 * Quotes a text, if necessary, so that bash, dash and zsh read it as one word with exactly this text.
 *
 * - The word is safe to print and to paste. It has no control character, except for line breaks at the end of the text.
 * - No argument can contain NUL, so it becomes U+FFFD.
 * - Quotes do not keep a program from taking `-x` for a flag, or `echo` from reading backslashes. Write `--flag=WORD`,
 *   `-- WORD` and `printf '%s\n' WORD`.
 */
export function shellWord(text: string): string {
  // zsh replaces `=name` by the path of a program, at the start of a word or of a value.
  if (/^[\w@%+=:,./-]+$/.test(text) && !/(^|[=:])=/.test(text)) return text;
  if (!invisible.test(text)) return `'${text.replaceAll("'", `'\\''`)}'`;
  // dash has no $'...', and a command substitution drops the line breaks at its end.
  let end = text.length;
  while (text[end - 1] === '\n') end--;
  const format = text
    .slice(0, end)
    .replaceAll('\0', '\uFFFD')
    .replaceAll(/^-|[^\w ,./:=-]/gu, octalEscapes);
  const lineBreaks = end < text.length ? `'${text.slice(end)}'` : '';
  return `"$(printf '${format}')"${lineBreaks}`;
}

function octalEscapes(character: string): string {
  return Array.from(new TextEncoder().encode(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}
