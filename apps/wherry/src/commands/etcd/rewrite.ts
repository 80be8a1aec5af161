import { bool, CliError, int, type Invocation, isStatusReason, statusOf, throwCollected } from '@wherry/command-line';
import {
  type ApiResource,
  qualifiedName,
  requireResourceTypes,
  resourcePath,
  serverResources,
  type Unstructured,
} from '@wherry/kubectl/resources';
import { defineClusterCommand } from '../needs/define.ts';

const flags = {
  'chunk-size': int('Number of objects to list with each request', 500),
  'keep-history': bool('Keep the history of the store, which contains the values from before the rewrite'),
};
const partialMetadataType = (kind: string): string => `application/json;as=${kind};g=meta.k8s.io;v=v1`;

interface Page {
  metadata: { continue?: string };
  items: { metadata: Unstructured['metadata'] }[];
}

/**
 * Re-encrypts objects with empty patches. The apiserver rewrites an object only if it is not encrypted with the current
 * primary key. Responses contain only metadata, so that no secret leaves the server.
 */
export const rewriteCommand = defineClusterCommand({
  name: 'rewrite',
  summary: 'Re-encrypt all stored values with the current primary key',
  usage: 'TYPE[,TYPE] ...',
  description: `Re-encrypt all stored objects of the given types, in all namespaces, with the current primary key: the first key in the
EncryptionConfiguration of the apiservers.

Run the command after you have changed the primary key, or have turned encryption on or off. Run it again until it
rewrites no more objects; then you can remove the old key from the configuration.

The command then erases the history of the whole store from the files of all members, because it contains the old values.
Earlier backups still contain them.`,
  examples: `# Re-encrypt all Secrets and ConfigMaps after changing the primary key on every apiserver
wherry etcd rewrite secrets,configmaps`,
  flags,
  needs: ['api'],
  checkArguments: ({ args, flags: given }) => {
    if (args.length === 0) throw new CliError('at least one type is required');
    if (given['chunk-size'] < 1) throw new CliError('--chunk-size must be positive');
  },
  run: async (invocation) => {
    const { session, args } = invocation;
    const resources = await serverResources(session);
    const types = args.flatMap((list) => requireResourceTypes(resources, list));
    const errors: unknown[] = [];
    for (const resource of types) {
      const { written, all } = await rewriteAll(invocation, resource, errors);
      invocation.out(`${qualifiedName(resource)}: ${written} of ${all} rewritten\n`);
    }
    throwCollected(errors);
    if (!invocation.flags['keep-history']) await eraseHistory(invocation);
  },
});

/** Erases the history of the store. Prints a warning if old values may remain in it. */
async function eraseHistory({ session, io }: Invocation<typeof flags>): Promise<void> {
  const warn = (reason: string) =>
    io.stderr.write(`Warning: the history of the store still contains the old values: ${reason}\n`);
  try {
    const { pendingMembers } = await session.request<{ pendingMembers: string[] }>({
      method: 'DELETE',
      path: '/debug/wherry/history',
    });
    if (pendingMembers.length > 0) warn(`these members erase it as soon as they can: ${pendingMembers.join(', ')}`);
  } catch (error) {
    const code = statusOf(error)?.code;
    if (code === 403) warn('erasing it needs the verb delete on the URL /debug/wherry/history');
    else if (code === 404 || code === 405) warn('this version of the apiserver cannot erase it');
    else throw error;
  }
}

async function rewriteAll(
  { session, flags: { 'chunk-size': limit } }: Invocation<typeof flags>,
  resource: ApiResource,
  errors: unknown[],
): Promise<{ written: number; all: number }> {
  let written = 0;
  let all = 0;
  let token: string | undefined;
  do {
    const page: Page = await session.request<Page>({
      method: 'GET',
      path: resourcePath(resource),
      query: { limit: String(limit), continue: token },
      accept: partialMetadataType('PartialObjectMetadataList'),
    });
    for (const { metadata } of page.items) {
      all++;
      try {
        const after = await session.request<Unstructured>({
          method: 'PATCH',
          path: resourcePath(resource, metadata.namespace, metadata.name),
          accept: partialMetadataType('PartialObjectMetadata'),
          contentType: 'application/merge-patch+json',
          body: {},
        });
        if (after.metadata.resourceVersion !== metadata.resourceVersion) written++;
      } catch (error) {
        // A deleted object does not need to be rewritten.
        if (!isStatusReason(error, 'NotFound')) errors.push(error);
      }
    }
    token = page.metadata.continue;
  } while (token);
  return { written, all };
}
