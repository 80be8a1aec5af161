import type { ChildProcess } from 'node:child_process';
import { HostError } from './host-messages.ts';

const prompt = 'wherry-sudo-prompt';
const promptTimeoutMs = 90_000;

/** Shell code that runs its arguments as root. */
export const asRoot = {
  withoutPassword: 'if [ "$(id -u)" = 0 ]; then exec "$@"; else LC_ALL=C exec sudo -n -H -- "$@"; fi',
  // A verbose ssh prints the command. The quotes keep that line from counting as the prompt.
  withPassword: `exec sudo -k -S -p ${prompt.replace('-', '"-"')} -H -- "$@"`,
};

/** Whether `sudo -n` has failed for lack of a password. The second wording is that of sudo-rs. */
export function lacksPassword(errorOutput: string): boolean {
  return /^sudo.*(a password|interactive authentication) is required/m.test(errorOutput);
}

/** Whether sudo has rejected the password. It does not ask again if its configuration allows only one attempt. */
export function rejectsPassword(errorOutput: string): boolean {
  return countPrompts(errorOutput) > 1 || /incorrect password attempt/.test(errorOutput);
}

export function withoutPrompts(errorOutput: string): string {
  // sudo-rs puts its own words around the prompt.
  return errorOutput.replaceAll(new RegExp(String.raw`\[sudo: ${prompt}\] \S+ ?|${prompt}`, 'g'), '').trim();
}

export class WrongPasswordError extends HostError {}

/** The one password for sudo on all hosts. It is read when the first host needs it, and kept only in memory. */
export class SudoPassword {
  /** The destinations at which sudo has asked for a password. */
  readonly neededBy = new Set<string>();
  readonly #read: (ssh: string) => Promise<string>;
  #password: Promise<string> | undefined;
  #firstUse: Promise<unknown> | undefined;

  constructor(read: (ssh: string) => Promise<string>) {
    this.#read = read;
  }

  /** One host tries the password before the others, so that a typing error cannot lock an account that they share. */
  async use<T>(ssh: string, work: (password: string) => Promise<T>): Promise<T> {
    this.#password ??= this.#read(ssh);
    const password = await this.#password;
    if (this.#firstUse === undefined) {
      const result = work(password);
      this.#firstUse = result;
      return await result;
    }
    const [first] = await Promise.allSettled([this.#firstUse]);
    if (first.status === 'rejected' && first.reason instanceof WrongPasswordError) throw first.reason;
    return await work(password);
  }
}

/**
 * Sends the password only when sudo asks for it, and the input only when the command has printed `startMark`. So the
 * command never reads the password, and sudo never tries the input as one.
 */
export function answerSudo(
  ssh: ChildProcess,
  { password, input, startMark }: { password: string; input: string | Uint8Array; startMark: string },
): void {
  const stdin = ssh.stdin!;
  let output = '';
  let errorOutput = '';
  let hasAnswered = false;
  // A module of PAM may ask another question, and would wait for its answer.
  const timer = setTimeout(() => stdin.end(), promptTimeoutMs).unref();
  ssh.stderr!.on('data', (text: string) => {
    if (stdin.writableEnded) return;
    errorOutput += text;
    const prompts = countPrompts(errorOutput);
    if (prompts > 1) stdin.end();
    if (prompts !== 1 || hasAnswered) return;
    hasAnswered = true;
    stdin.write(`${password}\n`);
  });
  ssh.stdout!.on('data', (text: string) => {
    if (stdin.writableEnded) return;
    output += text;
    if (!output.includes(startMark)) return;
    clearTimeout(timer);
    stdin.end(input);
  });
}

function countPrompts(errorOutput: string): number {
  return errorOutput.split(prompt).length - 1;
}
