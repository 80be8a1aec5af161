import { bool, CliError, defineCommand, type Session, string, throwCollected } from '@wherry/command-line';
import { toCompactJson, toJson } from '../../json.ts';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { toYaml } from '../../printing/yaml.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObject, getObjects, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { type DryRun, dryRunFlag, parseDryRun, writeQuery } from '../../resources/write-options.ts';
import {
  hasLastApplied,
  lastAppliedAnnotation,
  lastAppliedOf,
  withoutLastApplied,
} from '../../resources/last-applied.ts';

const { all, filename, recursive, selector } = selectionFlags;

export const viewLastApplied = defineCommand({
  name: 'view-last-applied',
  summary: 'View the latest last-applied-configuration annotations of a resource/object',
  usage: '(TYPE [NAME | -l label] | TYPE/NAME | -f FILENAME)',
  flags: {
    all,
    filename,
    recursive,
    selector,
    output: string('Output format. Must be one of (yaml, json)', 'yaml', { short: 'o' }),
  },
  run: async (invocation) => {
    const { flags, session, args } = invocation;
    if (flags.output !== 'yaml' && flags.output !== 'json') {
      throw new CliError(
        `Unexpected -o output mode: ${flags.output}, the flag 'output' must be one of yaml|json\nSee 'wherry apply view-last-applied -h' for help and examples`,
      );
    }
    const infos = await listTargetsFromFlags(invocation, args, 'apply view-last-applied');
    for (const { object } of await getObjects(session, infos)) {
      const lastApplied = lastAppliedOf(object);
      if (lastApplied) invocation.out(flags.output === 'yaml' ? toYaml(lastApplied) : toJson(lastApplied, 2));
    }
  },
});

async function patchLastApplied(
  session: Session,
  info: ResourceInfo,
  object: Unstructured,
  options: { readonly dryRun: DryRun; readonly manager: string },
): Promise<Unstructured> {
  // Unlike `apply`, `apply set-last-applied` does not add empty annotations to the recorded configuration.
  const text = `${toCompactJson(hasLastApplied(object) ? withoutLastApplied(object) : object)}\n`;
  return await session.request<Unstructured>({
    method: 'PATCH',
    path: resourcePath(info.resource, info.namespace, info.name),
    query: writeQuery(options.dryRun, options.manager),
    contentType: 'application/merge-patch+json',
    body: { metadata: { annotations: { [lastAppliedAnnotation]: text } } },
  });
}

export const setLastApplied = defineCommand({
  name: 'set-last-applied',
  summary: 'Set the last-applied-configuration annotation on a live object to match the contents of a file',
  usage: '-f FILENAME',
  flags: {
    ...outputFlags,
    ...dryRunFlag,
    filename,
    recursive,
    'create-annotation': bool(
      "Will create 'last-applied-configuration' annotations if current objects doesn't have one",
    ),
  },
  run: async (invocation) => {
    const { flags, session, args } = invocation;
    const dryRun = parseDryRun(flags['dry-run']);
    const resultPrinter = await ResultPrinter.create(invocation, dryRun);
    const errors: unknown[] = [];
    for (const info of await listTargetsFromFlags(invocation, args, 'apply set-last-applied')) {
      if (!info.object) continue;
      try {
        const live = await getObject(session, info);
        if (!hasLastApplied(live) && !flags['create-annotation']) {
          throw new CliError(
            `no last-applied-configuration annotation found on resource: ${info.name}, to create the annotation, run the command with --create-annotation`,
          );
        }
        const stored =
          dryRun === 'client'
            ? live
            : await patchLastApplied(session, info, info.object, { dryRun, manager: 'kubectl' });
        resultPrinter.print(info.resource, stored, 'configured');
      } catch (error) {
        errors.push(error);
      }
    }
    throwCollected(errors);
  },
});

export const editLastApplied = defineCommand({
  name: 'edit-last-applied',
  summary: 'Edit latest last-applied-configuration annotations of a resource/object',
  usage: '(RESOURCE/NAME | -f FILENAME)',
  flags: {
    ...outputFlags,
    filename,
    recursive,
    'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-client-side-apply'),
  },
  run: async (invocation) => {
    const { flags, session, args } = invocation;
    const resultPrinter = await ResultPrinter.create({ ...invocation, flags: { ...flags, output: '' } });
    const { editObjectText } = await import('../../resources/edit-text.ts');
    for (const info of await listTargetsFromFlags(invocation, args, 'apply edit-last-applied')) {
      const lastApplied = lastAppliedOf(await getObject(session, info));
      if (!lastApplied) throw new CliError(`no last-applied-configuration annotation found on resource: ${info.name}`);
      const edited = await editObjectText(
        invocation,
        info,
        flags.output === 'json' ? toJson(lastApplied) : toYaml(lastApplied),
      );
      if (!edited) {
        invocation.err('Edit cancelled, no changes made.\n');
        continue;
      }
      const manager = flags['field-manager'];
      resultPrinter.print(
        info.resource,
        await patchLastApplied(session, info, edited, { dryRun: 'none', manager }),
        'edited',
      );
    }
  },
});
