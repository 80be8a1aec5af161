import { apiserverFlags } from '@wherry/apiserver/flags';
import { commonFlags, flagName, stringFlag, type FlagTable } from '@wherry/daemon';

/** The flags of envtest's kube-apiserver. */
export const envtestFlags = {
  ...apiserverFlags,
  certDir: stringFlag(
    'Directory with the serving certificate apiserver.crt and its key apiserver.key, which are created if they are missing',
    '',
  ),
};

/** Flags of upstream that envtest passes, with the values that describe how Wherry always behaves. */
const fulfilled = /^--(allow-privileged(=true)?|insecure-port=0|storage-backend=etcd3)$/;

/**
 * Separates the flags that Wherry has from the others. Suites pass all kinds of upstream's flags, and most of their
 * tests do not depend on them, so an unknown flag is not an error.
 */
export function separateFlags(args: readonly string[]): { known: string[]; ignored: string[] } {
  const table: FlagTable = { ...envtestFlags, ...commonFlags };
  const names = new Set(Object.entries(table).map(([key, spec]) => flagName(key, spec)));
  const known: string[] = [];
  const ignored: string[] = [];
  let target = known;
  // The deprecated templates of envtest expand to empty arguments.
  for (const arg of args.filter((one) => one !== '' && !fulfilled.test(one))) {
    const name = /^--?([a-z][^=]*)/.exec(arg)?.[1];
    if (name !== undefined) target = names.has(name) || ['h', 'help', 'version'].includes(name) ? known : ignored;
    target.push(arg.replace(/^-v=/, '--v='));
  }
  return { known, ignored };
}
