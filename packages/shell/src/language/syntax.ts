// Wraps the parser `unbash`: limits its input, and reports its errors as ash does.
import {
  forEachChild,
  parse,
  type ParsedScript,
  type ParseError,
  type Statement,
  type SyntaxNode,
  type Word,
} from 'unbash';
import { trimEnd } from '../kernel/bytes.ts';
import { FatalError, NotSimulated } from '../kernel/errors.ts';
import { checkSize } from '../kernel/limits.ts';

/** Linux has the same limit for the argument of `sh -c`. */
const maxScriptBytes = 128 * 1024;
/** For each of these tokens, the parser may recurse or scan the rest of the script again, and it cannot pause. */
const costlyTokens = /\(|\$\[|<<|coproc|function/g;
const maxCostlyTokens = 1000;
const maxScannedBytes = 8 * 1024 * 1024;
/** An estimate of the memory of a syntax tree for each byte of its source. */
export const treeBytesPerByte = 32;

interface Parsed {
  /** As in ash, the lines before a syntax error still run. */
  readonly statements: readonly Statement[];
  readonly error?: ParseError;
  /** Whether the command continues on the next line. */
  readonly isIncomplete: boolean;
}

/** Parses a script. A syntax error is part of the result, but a script beyond the limits throws. */
export function parseScript(source: string): Parsed {
  checkSize(source.length, maxScriptBytes);
  const costly = source.match(costlyTokens)?.length ?? 0;
  if (costly > maxCostlyTokens || costly * source.length > maxScannedBytes) {
    throw new NotSimulated('such a complex script');
  }
  const script = parse(source);
  let isIncomplete = endsWithContinuation(source);
  // The errors of a substitution are in its own node, so the loop visits all nodes as it adds them.
  const nodes: SyntaxNode[] = [script];
  for (const node of nodes) {
    const error = node.type === 'Script' ? node.errors?.[0] : undefined;
    if (error) return describeFailure(source, script, error);
    if (node.type === 'HereDoc' && node.delimiter && !node.closing) isIncomplete = true;
    forEachChild(node, (child) => {
      nodes.push(child);
    });
  }
  return { statements: script.commands, isIncomplete };
}

/** Parses a word that the shell has put together itself, as the argument of the command `:`. */
export function parseWord(text: string): Word {
  const command = parseScript(`: ${text}`).statements[0]?.command;
  const word = command?.type === 'Command' ? command.args[0] : undefined;
  if (word?.type !== 'Word' || word.text !== text) throw unknownSyntax(text);
  return word;
}

/** Parses the decimal argument of a built-in command such as `exit`. */
export function parseNumber(text: string): number {
  if (!/^\d{1,10}$/.test(text)) throw new FatalError(`Illegal number: ${text}`);
  return Number(text);
}

/** Returns whether a variable can have this name. */
export function isName(text: string): boolean {
  return /^[A-Za-z_]\w*$/.test(text);
}

export function unknownSyntax(text: string): NotSimulated {
  return new NotSimulated(`the syntax ${text.slice(0, 60).split('\n')[0]}`);
}

/** Quotes a text so that the shell reads it back unchanged: `it's` becomes `'it'"'"'s'`. */
export function quote(text: string): string {
  return `'${text.replace(/'+/g, `'"$&"'`)}'`;
}

/** An odd number of backslashes before the final newline continues the line. */
function endsWithContinuation(source: string): boolean {
  const line = source.slice(0, -1);
  const backslashes = line.length - trimEnd(line, '\\').length;
  return backslashes % 2 === 1;
}

function describeFailure(source: string, script: ParsedScript, error: ParseError): Parsed {
  const unterminated = script.errors?.find(({ message }) => message.startsWith('unterminated'));
  const { pos, message } = unterminated ?? error;
  // The parser reports a missing `then` or `do` after the token that stands in its place.
  const isAfterToken = script.errors?.length === 1 && /^expected '(then|do)'/.test(message);
  const rest = isAfterToken ? wordBefore(source, pos) : source.slice(pos);
  const isAtEnd = !isAfterToken && message.startsWith('expected') && rest.trim() === '';

  const begun = script.commands.filter((statement) => statement.pos < pos);
  // If the script ends too early, the fault is in its last statement.
  const faultAt = isAtEnd ? (begun.at(-1)?.pos ?? 0) : pos;
  return {
    statements: onEarlierLines(source, begun, faultAt),
    isIncomplete: unterminated !== undefined || (isAtEnd && !message.includes('redirect')),
    error: { pos, message: `syntax error: ${toAshMessage(message, rest)}` },
  };
}

function wordBefore(source: string, position: number): string {
  const before = source.slice(0, position).slice(-20);
  return before.replace(/^.*\W/s, '');
}

/** Ash parses a whole line before it runs any of it, so the statements that share a line with a fault do not run. */
function onEarlierLines(source: string, statements: Statement[], faultAt: number): Statement[] {
  let count = statements.length;
  let lineStart = faultAt;
  for (const statement of statements.toReversed()) {
    if (source.slice(statement.end, lineStart).includes('\n')) break;
    lineStart = statement.pos;
    count--;
  }
  return statements.slice(0, count);
}

/** Translates a message of the parser. `rest` is the script from the place of the error on. */
function toAshMessage(message: string, rest: string): string {
  if (message.startsWith('maximum')) throw new FatalError('nesting is too deep');
  if (/^unterminated.*quote/.test(message)) return 'unterminated quoted string';
  if (message.startsWith('unterminated parameter')) return "missing '}'";
  if (message.startsWith('unterminated command')) return 'unexpected end of file (expecting ")")';
  if (message.startsWith('unterminated')) return message;
  const namedToken = /^unexpected token '(.*)'/.exec(message)?.[1];
  const token = namedToken ?? /\w+|;;|&&|\|\||\S/.exec(rest)?.[0];
  const found = token ? `"${token}"` : 'end of file';
  const expected = /^expected '([^']+)'/.exec(message)?.[1];
  return expected ? `unexpected ${found} (expecting "${expected}")` : `unexpected ${found}`;
}
