import { parseExactJson } from '@wherry/apimachinery';
import { CliError, type Invocation, readInput } from '@wherry/command-line';

/** Sends a file unchanged for `create --raw` and `replace --raw`, and prints the response unchanged. */
export async function sendRaw(
  { session, io, out, flags }: Pick<Invocation, 'session' | 'io' | 'out' | 'flags'>,
  method: 'POST' | 'PUT',
  raw: string,
  filenames: readonly string[],
): Promise<void> {
  const [file] = filenames;
  if (file === undefined || filenames.length !== 1) {
    throw new CliError('--raw can only use a single local file or stdin');
  }
  if (flags['edit']) throw new CliError('--raw and --edit are mutually exclusive');
  checkRawPath(raw);
  const text = await readInput(file, io);
  const [path = '', query = ''] = raw.split('?');
  const parameters: Record<string, string[]> = flags['dry-run'] === 'none' ? {} : { dryRun: ['All'] };
  for (const [key, value] of new URLSearchParams(query)) (parameters[key] ??= []).push(value);
  const client = await session.client();
  const { body } = await client.raw({
    method,
    path,
    query: parameters,
    body: parseExactJson(text),
    signal: io.signal,
    timeoutMs: session.timeoutMs,
  });
  out(body.toString('utf8'));
}

export function checkRawPath(raw: string): void {
  if (!raw.startsWith('/')) {
    throw new CliError(`--raw must be a valid URL path: parse ${JSON.stringify(raw)}: invalid URI for request`);
  }
}
