import { CliError } from '@wherry/command-line';

/** A warning or an error of one host. */
export interface HostMessage {
  readonly ssh: string;
  readonly text: string;
}

export class HostError extends CliError implements HostMessage {
  readonly ssh: string;
  readonly text: string;

  constructor({ ssh }: { ssh: string }, text: string) {
    super(`${ssh}: ${text}`);
    this.ssh = ssh;
    this.text = text;
  }
}

/** ssh has not logged in, so no command has run. */
export class UnreachableError extends HostError {}

/** The command has begun, and may have done its work. */
export class ConnectionLostError extends HostError {}

/** Returns each text once, after the hosts that have reported it. */
export function mergeMessages(messages: readonly HostMessage[]): string[] {
  const groups = Map.groupBy(messages, ({ text }) => text);
  return Array.from(groups, ([text, equal]) => {
    const hosts = [...new Set(equal.map(({ ssh }) => ssh))];
    return `${hosts.toSorted().join(', ')}: ${text}`;
  });
}
