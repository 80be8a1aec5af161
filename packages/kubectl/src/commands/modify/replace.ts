import {
  bool,
  CliError,
  defineCommand,
  duration,
  int,
  type Invocation,
  string,
  throwCollected,
  addSourceToError,
} from '@wherry/command-line';
import { hasLastApplied, withLastApplied } from '../../resources/last-applied.ts';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { resourcePath, singularName } from '../../resources/api-resource.ts';
import { getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { resolveTargets, selectionFlags } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseCascade, parseDryRun, validateFlag, writeQuery } from '../../resources/write-options.ts';

const { filename, recursive } = selectionFlags;
const replaceFlags = {
  ...outputFlags,
  ...dryRunFlag,
  ...validateFlag,
  filename,
  recursive,
  cascade: string(
    'Deletion cascading strategy for the dependents: "background", "orphan", or "foreground". Only used with --force.',
    'background',
    { noOptDefault: 'background' },
  ),
  'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-replace'),
  force: bool('If true, delete the existing resource and create it again.'),
  'grace-period': int('Period of time in seconds given to the resource to terminate gracefully. Requires --force.', -1),
  raw: string('Raw URI to PUT to the server.'),
  'save-config': bool('If true, the configuration of current object will be saved in its annotation.'),
  subresource: string('If specified, replace the subresource of the requested object.'),
  timeout: duration('The length of time to wait until the old resource is deleted. Requires --force.', 0),
  wait: bool('Has no effect, because --force always waits for the deletion.', false, { hidden: true }),
};
type ReplaceInvocation = Invocation<typeof replaceFlags>;

export const replace = defineCommand({
  name: 'replace',
  summary: 'Replace a resource by file name or stdin',
  usage: '-f FILENAME',
  examples: `# Replace an object with the version in a manifest
wherry replace -f web.yaml
# Delete an object and create it again, to change a field that cannot be updated
wherry replace --force -f job.yaml`,
  flags: replaceFlags,
  run: async (invocation) => {
    const { flags, session, io, args } = invocation;
    if (flags.raw) {
      const { sendRaw } = await import('../../resources/raw.ts');
      return await sendRaw(invocation, 'PUT', flags.raw, flags.filename);
    }
    if (flags['grace-period'] >= 0 && !flags.force) throw new CliError('--grace-period must have --force specified');
    if (flags.timeout !== 0 && !flags.force) throw new CliError('--timeout must have --force specified');
    const dryRun = parseDryRun(flags['dry-run']);
    if (flags.force && dryRun !== 'none') throw new CliError('--dry-run can not be used when --force is set');
    if (flags.filename.length === 0) throw new CliError('must specify one of -f and -k');
    const resultPrinter = await ResultPrinter.create(invocation, dryRun);
    const chosen = await resolveTargets(session, io, {
      args,
      filenames: flags.filename,
      recursive: flags.recursive,
      verb: 'replace',
    });
    const errors: unknown[] = [];
    for (const info of chosen.kind === 'objects' ? chosen.infos : []) {
      if (!info.object) continue;
      try {
        const saveConfig = flags['save-config'] || hasLastApplied(info.object);
        const body = saveConfig ? withLastApplied(info.object) : info.object;
        let after = body;
        if (flags.force) {
          after = await replaceByForce(invocation, info, body);
        } else if (dryRun !== 'client') {
          after = await session.request<Unstructured>({
            method: 'PUT',
            path: resourcePath(info.resource, info.namespace, info.name, flags.subresource || undefined),
            query: writeQuery(dryRun, flags['field-manager'], flags.validate),
            body: await withCurrentVersion(invocation, info, body),
          });
        }
        resultPrinter.print(info.resource, after, 'replaced');
      } catch (error) {
        errors.push(addSourceToError(error, 'replacing', info.source));
      }
    }
    throwCollected(errors);
  },
});

/** Custom resources and some other kinds cannot be replaced without a resource version. */
async function withCurrentVersion(
  { session }: ReplaceInvocation,
  info: ResourceInfo,
  body: Unstructured,
): Promise<Unstructured> {
  if (body.metadata.resourceVersion) return body;
  // If the object cannot be read, the update may still be allowed, or reports the reason.
  const [current] = await Promise.allSettled([getObject(session, info)]);
  const resourceVersion = current.status === 'fulfilled' ? current.value.metadata.resourceVersion : undefined;
  return resourceVersion ? { ...body, metadata: { ...body.metadata, resourceVersion } } : body;
}

async function replaceByForce(
  invocation: ReplaceInvocation,
  info: ResourceInfo,
  body: Unstructured,
): Promise<Unstructured> {
  const { flags } = invocation;
  const { deleteAndCreate } = await import('./delete-and-create.ts');
  const location = info.namespace ? ` from ${info.namespace} namespace` : '';
  return await deleteAndCreate(invocation, info, body, {
    propagationPolicy: parseCascade(flags.cascade),
    gracePeriodSeconds: flags['grace-period'],
    timeoutMs: flags.timeout,
    query: writeQuery('none', flags['field-manager'], flags.validate),
    deleted: () => invocation.out(`${singularName(info.resource)} ${JSON.stringify(info.name)} deleted${location}\n`),
  });
}
