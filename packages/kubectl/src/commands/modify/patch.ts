import { resolve } from 'node:path';
import { deepEqual } from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import { yamlToData } from '@wherry/client/yaml-data';
import { LineCounter, parseDocument } from 'yaml';
import { exactIntegerTags } from '@wherry/client/yaml-options';
import { CliError, defineCommand, fileErrorReason, isStatusReason, string, throwCollected } from '@wherry/command-line';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { apiVersionOf, resourcePath } from '../../resources/api-resource.ts';
import { patchLocally } from '../../resources/local-patch.ts';
import { getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, writeQuery } from '../../resources/write-options.ts';
import { readLocalObjects, setFlags } from '../set/object-changes.ts';

const types: Record<string, string> = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
};

const { filename, recursive } = selectionFlags;

export const patch = defineCommand({
  name: 'patch',
  summary: 'Update fields of a resource',
  usage: '(-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]',
  examples: `# Change a field
wherry patch deployment web -p '{"spec":{"paused":true}}'
# Change a label with a JSON patch
wherry patch pod web --type=json -p '[{"op":"replace","path":"/metadata/labels/a","value":"b"}]'`,
  flags: {
    ...outputFlags,
    ...dryRunFlag,
    filename,
    recursive,
    'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-patch'),
    local: setFlags.local,
    patch: string('The patch to be applied to the resource JSON file.', '', { short: 'p' }),
    'patch-file': string('A file containing a patch to be applied to the resource.'),
    subresource: string('If specified, patch the subresource of the requested object.'),
    type: string('The type of patch being provided; one of [json merge strategic]', 'strategic'),
  },
  run: async (invocation) => {
    const { flags, session, io, args } = invocation;
    const contentType = types[flags.type.toLowerCase()];
    if (!contentType)
      throw new CliError(`--type must be one of [json merge strategic], not ${JSON.stringify(flags.type)}`);
    if (!flags.patch && !flags['patch-file'])
      throw new CliError('must specify --patch or --patch-file containing the contents of the patch');
    const text = flags.patch || (await readPatchFile(flags['patch-file'], io.cwd));
    let body: unknown;
    try {
      body = parsePatch(text);
    } catch (error) {
      throw new CliError(`unable to parse ${JSON.stringify(text)}: ${(error as Error).message.split('\n')[0]}`);
    }
    const dryRun = parseDryRun(flags['dry-run']);
    const resultPrinter = await ResultPrinter.create(invocation);
    if (flags.local) {
      for (const { info, object } of await readLocalObjects(flags, io)) {
        const after = await patchLocally(flags.type.toLowerCase(), info.resource, object, body);
        resultPrinter.print(info.resource, after, deepEqual(object, after) ? 'patched (no change)' : 'patched');
      }
      return;
    }
    const errors: unknown[] = [];
    for (const info of await listTargetsFromFlags(invocation, args, 'patch')) {
      try {
        const before = await getObject(session, info, flags.subresource || undefined);
        const after =
          dryRun === 'client'
            ? await patchLocally(flags.type.toLowerCase(), info.resource, before, body)
            : await session.request<Unstructured>({
                method: 'PATCH',
                path: resourcePath(info.resource, info.namespace, info.name, flags.subresource || undefined),
                query: writeQuery(dryRun, flags['field-manager']),
                contentType,
                body,
              });
        const same = deepEqual(before, after);
        resultPrinter.print(info.resource, after, same ? 'patched (no change)' : 'patched');
      } catch (error) {
        errors.push(isStatusReason(error, 'UnsupportedMediaType') ? unsupported(error, contentType, info) : error);
      }
    }
    throwCollected(errors);
  },
});

/**
 * Returns kubectl's error for a patch type that the kind does not support. For example, custom resources do not support
 * strategic merge patches.
 */
function unsupported(error: unknown, contentType: string, { resource }: ResourceInfo): CliError {
  const kind = `${apiVersionOf(resource)}, Kind=${resource.kind}`;
  return new CliError(`${contentType} is not supported by ${kind}: ${(error as Error).message}`);
}

function parsePatch(text: string): unknown {
  const lineCounter = new LineCounter();
  const { errors, contents } = parseDocument(text, { customTags: exactIntegerTags, uniqueKeys: false, lineCounter });
  if (errors[0] !== undefined) throw errors[0];
  const { value, duplicates } = yamlToData(contents, { lineAt: (offset) => lineCounter.linePos(offset).line });
  if (duplicates[0] !== undefined) throw new Error(duplicates[0]);
  return value;
}

async function readPatchFile(path: string, cwd: string): Promise<string> {
  try {
    return await readTextFile(resolve(cwd, path));
  } catch (error) {
    throw new CliError(`unable to read patch file: open ${path}: ${fileErrorReason(error)}`);
  }
}
