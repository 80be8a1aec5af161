import type { ManagedFieldsEntry } from '@wherry/apimachinery';
import type { RequestContext, User } from '../request/context.ts';

/** The options of a write. */
export interface WriteOptions {
  /** The user of the request; `apiserverUser` for writes of the apiserver itself. */
  readonly user: User;
  readonly now: Date;
  readonly dryRun: boolean;
  /** The field manager; undefined for writes of the apiserver itself. */
  readonly manager?: string | undefined;
  /** The managed fields of a new object, if a server-side apply has already determined them. */
  readonly managedFields?: ManagedFieldsEntry[] | undefined;
  /** Adds a Warning header to the response. */
  readonly warn?: ((text: string) => void) | undefined;
  /** The request, for admission and audit; undefined for writes of the apiserver itself. */
  readonly context?: Pick<RequestContext, 'info' | 'query' | 'signal' | 'audit' | 'trace' | 'faults'> | undefined;
}

/** The maximum length of a field manager. */
const maxLength = 128;

/** Returns the default field manager of a request. As in upstream, it is the User-Agent up to the first slash. */
export function managerFromUserAgent(userAgent: string | undefined): string {
  if (userAgent === undefined) return '';
  const slash = userAgent.indexOf('/');
  const name = slash < 0 ? userAgent : userAgent.slice(0, slash);
  if (name.length <= maxLength && /^[\x20-\x7e]*$/.test(name)) return name;
  let printable = '';
  for (const letter of name.replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, '')) {
    if (Buffer.byteLength(printable) + Buffer.byteLength(letter) > maxLength) break;
    printable += letter;
  }
  return printable;
}
