import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '@wherry/basics';
import { readerHere } from '../../harness/pages/readers.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { ok } from '../../harness/run.ts';

const timeoutMs = 600_000;

/** Returns a user of the sandbox in the checkout. The sandbox removes the user's files. */
export function newReader(): Reader {
  return readerHere(join(newFolder(), 'bin'));
}

export function newFolder(): string {
  return mkdtempSync(join(tmpdir(), 'wherry-situation-'));
}

export function withVariables(reader: Reader, variables: NodeJS.ProcessEnv): Reader {
  return { ...reader, environment: { ...reader.environment, ...variables } };
}

/** Runs commands that no page shows, to create a situation or to check a result. Returns their output. */
export async function type({ cwd, environment, enter }: Reader, commands: string, input = ''): Promise<string> {
  const [program, ...args] = [...enter, 'bash', '--norc', '-eo', 'pipefail', '-c', commands];
  return (await ok(program, args, { cwd, env: environment, input, timeoutMs })).trim();
}

/** Returns a reader whose blocks run in a pseudo-terminal, and who types an answer when the prompt appears. */
export function answering(reader: Reader, prompt: string, answer: string): Reader {
  const inTerminal = (text: string): string => {
    const screen = join(newFolder(), 'screen');
    const keys = `until grep -qsF ${shellWord(prompt)} ${screen}; do sleep 0.1; done; echo ${shellWord(answer)}; sleep infinity`;
    const block = shellWord(`set -e\n${reader.type?.(text) ?? text}`);
    // script would wait for the process that presses the keys, if that were its child.
    return `set -o pipefail; exec 7< <(${keys})
      SHELL=/bin/bash script --quiet --return --command ${block} /dev/null <&7 | tee ${screen}`;
  };
  return { ...reader, type: inTerminal };
}

/** Lets root use sudo in the sandbox, which has no /etc/shadow, and whose programs and home folder are elsewhere. */
export async function allowSudo(reader: Reader): Promise<void> {
  const sudoers = 'Defaults !env_reset, !pam_acct_mgmt, !pam_session\nroot ALL=(ALL) NOPASSWD: ALL\n';
  await type(reader, 'test "$WHERRY_SANDBOX"; cat > /etc/sudoers', sudoers);
}
