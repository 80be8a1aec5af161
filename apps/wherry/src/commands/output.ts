import { createInterface } from 'node:readline/promises';
import {
  CliError,
  type Flag,
  alignColumns,
  SilentExit,
  string,
  tableLayout,
  UsageError,
  type Io,
} from '@wherry/command-line';
import type { EtcdId } from '@wherry/store/etcd-proto';

const interruptedCode = 130;

export interface OutputTable {
  columns: readonly string[];
  rows: readonly (readonly string[])[];
  /** Value that is printed with `-o json`. */
  json: unknown;
}

export const outputFlags: { output: Flag<string> } = {
  output: string('Output format: json (default: a table)', '', { short: 'o' }),
};

export function printTable(
  invocation: { flags: { output: string }; out(text: string): void },
  page: OutputTable,
): void {
  const { output } = invocation.flags;
  if (output === 'json') return invocation.out(`${JSON.stringify(page.json, null, 4)}\n`);
  if (output !== '') throw new UsageError(`unable to match a printer suitable for the output format ${output}`);
  const lines = [page.columns, ...page.rows].map((cells) => cells.map(printableLine).join('\t'));
  invocation.out(`${alignColumns(lines.join('\n'), tableLayout)}\n`);
}

/** Returns a text as one line that cannot control a terminal. Spaces stay, because they can be part of a command. */
export function printableLine(text: string): string {
  return text.replaceAll(/[^\S ]+/g, ' ').replaceAll(/\p{C}/gu, (one) => `\\u{${one.codePointAt(0)?.toString(16)}}`);
}

/** Formats a size like etcdctl, such as `25 kB`. */
export function formatBytes(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  let at = 0;
  let value = bytes;
  for (; value >= 1000 && at < units.length - 1; at++) value /= 1000;
  return `${at === 0 || value >= 10 ? Math.round(value) : value.toFixed(1)} ${units[at]}`;
}

/** @throws {CliError} with etcdctl's message if the text is not a member ID */
export function parseMemberId(text: string): EtcdId {
  if (!/^[0-9a-f]{1,16}$/i.test(text)) {
    throw new CliError(
      `bad member ID arg (strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax), expecting ID in Hex`,
    );
  }
  const id = BigInt(`0x${text}`);
  return id <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(id) : id;
}

/**
 * @param remedy how to confirm without a terminal
 * @throws {CliError} unless the user answers the question with yes
 */
export async function confirm(io: Io, command: string, question: string, remedy: string): Promise<void> {
  if (io.stdin.isTTY !== true)
    throw new CliError(`cannot prompt for confirmation, because standard input is not a terminal; ${remedy}`);
  const lines = createInterface({ input: io.stdin, output: io.stderr });
  try {
    const answer = await lines.question(`${question} [y/N]: `).catch((error: Error) => {
      // Ctrl+C and Ctrl+D end the question.
      if (error.name !== 'AbortError') throw error;
      io.stderr.write('\n');
      throw new SilentExit(interruptedCode);
    });
    if (!/^y(es)?$/i.test(answer.trim())) throw new CliError(`${command} canceled; nothing was changed`);
  } finally {
    lines.close();
  }
}

/** Reads a line from the terminal without showing it. @throws {SilentExit} after Ctrl+C and Ctrl+D */
export async function askForSecret({ stdin, stderr, signal }: Io, prompt: string): Promise<string> {
  // Without an output, readline edits the line and shows nothing.
  const lines = createInterface({ input: stdin, terminal: true, historySize: 0, signal });
  stderr.write(prompt);
  const answer = await new Promise<string | undefined>((resolve) => {
    lines.once('line', resolve).once('close', () => resolve(undefined));
  });
  lines.close();
  stderr.write('\n');
  if (answer === undefined) throw new SilentExit(interruptedCode);
  return answer;
}
