import {
  CliError,
  type CommandSpec,
  defineCommand,
  isStatusReason,
  alignColumns,
  tableLayout,
} from '@wherry/command-line';
import { outputFlags, printerOptions } from '../../printing/result-printer.ts';
import { createTypedPrinter } from '../../printing/printer.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { canI } from './can-i.ts';
import { reconcile } from './reconcile.ts';
import { formatGoList } from './policy-rules.ts';

const whoAmI = defineCommand({
  name: 'whoami',
  summary: 'Experimental: Check self subject attributes',
  usage: '',
  description:
    'Show the attributes of the current user, as the server sees them: username, groups and extra attributes.',
  flags: outputFlags,
  run: async ({ session, flags, out }) => {
    const review = await session
      .request<Unstructured & { status: { userInfo: UserInfo } }>({
        method: 'POST',
        path: '/apis/authentication.k8s.io/v1/selfsubjectreviews',
        body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
      })
      .catch((error: unknown) => {
        if (!isStatusReason(error, 'NotFound')) throw error;
        throw new CliError('the selfsubjectreviews API is not enabled in the cluster');
      });
    if (flags.output) {
      const printer = await createTypedPrinter(printerOptions(flags));
      out(printer.print(review));
      return;
    }
    out(`${alignColumns(linesOf(review.status.userInfo).join('\n'), tableLayout)}\n`);
  },
});

interface UserInfo {
  readonly username?: string;
  readonly uid?: string;
  readonly groups?: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

function linesOf({ username, uid, groups, extra }: UserInfo): string[] {
  const attributes = Object.entries(extra ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return [
    'ATTRIBUTE\tVALUE',
    ...(username ? [`Username\t${username}`] : []),
    ...(uid ? [`UID\t${uid}`] : []),
    ...(groups?.length ? [`Groups\t${formatGoList(groups)}`] : []),
    ...attributes.map(([name, values]) => `Extra: ${name}\t${formatGoList(values)}`),
  ];
}

export const auth: CommandSpec = {
  name: 'auth',
  summary: 'Inspect authorization',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [canI, reconcile, whoAmI],
};
