import { bool, type CommandSpec, string, UsageError } from '@wherry/command-line';

const example = '--at=-5m';

const atHelp = (does: string): string =>
  `${does}: a time such as 2026-01-31T12:00:00Z, or a relative time such as -5m. The apiserver keeps one hour by default.`;

const allNamespacesHelp = 'With --at, show the changes in all namespaces, and of cluster-scoped objects';

/** Returns kubectl's command `get` with the additional flag --at. */
export function getWithHistory(get: CommandSpec): CommandSpec {
  return {
    ...get,
    examples: `${get.examples}
# List the pods of five minutes ago
wherry get pods ${example}`,
    flags: { ...get.flags, at: string(atHelp('Show the objects as they were at this time')) },
    run: async (invocation) => {
      if (!invocation.changed('at')) return await get.run?.(invocation);
      refuseFlags(invocation.changed, ['watch', 'watch-only', 'raw', 'subresource']);
      const { session, io, flags } = invocation;
      const { PastSession } = await import('./past-session.ts');
      await using past = await PastSession.open(session, io, flags['at'] as string);
      await get.run?.({ ...invocation, session: past });
    },
  };
}

/** Returns kubectl's command `diff` with the additional flag --at. */
export function diffWithHistory(diff: CommandSpec): CommandSpec {
  return {
    ...diff,
    summary: `${diff.summary}, or the current objects against those of an earlier time`,
    usage: '(-f FILENAME | --at=TIME [TYPE [NAME] | TYPE/NAME ...])',
    description: `${diff.description}

With --at, show the objects that were created, changed or deleted since an earlier time, and who changed them. Without a TYPE,
these are objects of all types except Events, Leases and Endpoints.`,
    examples: `${diff.examples}
# Show what has changed in the last five minutes, in all namespaces
wherry diff ${example} -A
# Show what has changed in a Deployment since noon
wherry diff deployment/web --at=2026-01-31T12:00:00Z`,
    flags: {
      ...diff.flags,
      'all-namespaces': bool(allNamespacesHelp, false, { short: 'A' }),
      at: string(atHelp('Show the changes since this time')),
    },
    run: async (invocation) => {
      if (!invocation.changed('at')) {
        if (invocation.changed('all-namespaces')) throw new UsageError('--all-namespaces needs --at');
        return await diff.run?.(invocation);
      }
      refuseFlags(
        invocation.changed,
        Object.keys(diff.flags).filter((name) => name !== 'selector'),
      );
      const { diffSince } = await import('./diff-since.ts');
      await diffSince(invocation, invocation.flags['at'] as string);
    },
  };
}

function refuseFlags(isGiven: (name: string) => boolean, names: readonly string[]): void {
  const given = names.find(isGiven);
  if (given !== undefined) throw new UsageError(`--${given} cannot be used with --at`);
}
