import { isLabelValue } from '@wherry/apimachinery';
import { bool, CliError, type CommandSpec, defineCommand, string, throwCollected } from '@wherry/command-line';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { parseLabelPairs } from '../../resources/labels.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, writeQuery } from '../../resources/write-options.ts';
import { readLocalObjects, setFlags } from '../set/object-changes.ts';

const flags = {
  ...outputFlags,
  ...dryRunFlag,
  ...selectionFlags,
  'field-manager': string('Name of the manager used to track field ownership.'),
  list: bool('If true, display the labels or annotations of the given resources.'),
  local: setFlags.local,
  overwrite: bool('If true, allow labels or annotations to be overwritten, otherwise reject updates of existing ones.'),
  'resource-version': string('If non-empty, the update only succeeds if this is the current resource-version.'),
};

type Values = Record<string, string>;

/** Creates the command `label` or `annotate`, which differ only in the field and in the messages. */
function metadataCommand(name: 'label' | 'annotate', field: 'labels' | 'annotations', done: string): CommandSpec {
  const property = name === 'label' ? 'label' : 'annotation';
  return defineCommand({
    name,
    summary: `Update the ${field} on a resource`,
    usage: '[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N',
    examples: `# Set a ${property}
wherry ${name} pods web status=checked
# Remove a ${property}
wherry ${name} pods web status-`,
    flags,
    run: async (invocation) => {
      const { session } = invocation;
      const at = invocation.args.findIndex((arg) => arg.includes('=') || (arg.endsWith('-') && arg.length > 1));
      const subjects = at < 0 ? invocation.args : invocation.args.slice(0, at);
      const { set, remove } = parseLabelPairs(at < 0 ? [] : invocation.args.slice(at), property);
      if (name === 'label') checkValues(set);
      const { list, local } = invocation.flags;
      if (at < 0 && !list) throw new CliError(`at least one ${property} update is required`);
      if (name === 'annotate' && list && invocation.flags.output)
        invocation.err('Warning: --output has no effect with --list\n');
      const dryRun = parseDryRun(invocation.flags['dry-run']);
      const resultPrinter = await ResultPrinter.create(invocation, dryRun);
      const errors: unknown[] = [];
      const infos = local
        ? (await readLocalObjects(invocation.flags, invocation.io)).map(({ info }) => info)
        : await listTargetsFromFlags(invocation, subjects, name);
      for (const info of infos) {
        try {
          const before = (local && info.object) || (await getObject(session, info));
          const old: Values = before.metadata[field] ?? {};
          if (list && (name === 'label' || at < 0)) {
            for (const key of Object.keys(old).toSorted()) invocation.out(`${key}=${old[key]}\n`);
            if (at < 0) continue;
          }
          const next = changeValues(old, set, remove, invocation.flags.overwrite, property);
          for (const key of name === 'label' ? remove : [])
            if (!(key in old)) invocation.out(`${property} ${JSON.stringify(key)} not found.\n`);
          const same = JSON.stringify(sorted(old)) === JSON.stringify(sorted(next));
          const verb = same && name === 'label' ? `not ${done}` : resultVerb(old, next, name, done);
          const after: Unstructured = { ...before, metadata: { ...before.metadata, [field]: next } };
          const resourceVersion = invocation.flags['resource-version'];
          const patch = {
            metadata: { [field]: difference(old, next), ...(resourceVersion ? { resourceVersion } : {}) },
          };
          let answer = after;
          if (same && name === 'label') answer = before;
          else if (!local && !list && dryRun !== 'client') answer = await send(info, patch);
          // With --list, `annotate` prints the annotations after the change, whereas `label` prints the labels before
          // it.
          if (list && name === 'annotate') for (const [key, value] of sorted(next)) invocation.out(`${key}=${value}\n`);
          else resultPrinter.print(info.resource, answer, verb);
        } catch (error) {
          errors.push(error);
        }
      }
      throwCollected(errors);

      async function send(info: ResourceInfo, patch: unknown): Promise<Unstructured> {
        return await session.request<Unstructured>({
          method: 'PATCH',
          path: resourcePath(info.resource, info.namespace, info.name),
          query: writeQuery(dryRun, invocation.flags['field-manager'] || `kubectl-${name}`),
          contentType: 'application/merge-patch+json',
          body: patch,
        });
      }
    },
  });
}

function checkValues(set: Values): void {
  for (const [key, value] of Object.entries(set)) {
    const [problem] = isLabelValue(value);
    if (problem) throw new CliError(`invalid label value: ${JSON.stringify(`${key}=${value}`)}: ${problem}`);
  }
}

function changeValues(
  old: Values,
  set: Values,
  remove: readonly string[],
  overwrite: boolean,
  property: string,
): Values {
  const next = { ...old };
  for (const [key, value] of Object.entries(set)) {
    if (!overwrite && key in old && old[key] !== value) {
      throw new CliError(
        property === 'label'
          ? `'${key}' already has a value (${old[key]}), and --overwrite is false`
          : `--overwrite is false but found the following declared annotation(s): '${key}' already has a value (${old[key]})`,
      );
    }
    next[key] = value;
  }
  for (const key of remove) delete next[key];
  return next;
}

/** Returns the verb of the result message. `label` has a separate verb for removed labels, `annotate` has not. */
function resultVerb(old: Values, next: Values, name: string, done: string): string {
  if (name === 'annotate') return done;
  const added = Object.keys(next).some((key) => next[key] !== old[key]);
  const removed = Object.keys(old).some((key) => !(key in next));
  if (!added) return 'unlabeled';
  return removed ? 'modified' : done;
}

function difference(old: Values, next: Values): Record<string, string | null> {
  const patch: Record<string, string | null> = {};
  for (const [key, value] of Object.entries(next)) if (old[key] !== value) patch[key] = value;
  for (const key of Object.keys(old)) if (!(key in next)) patch[key] = null;
  return patch;
}

function sorted(values: Values): [string, string][] {
  return Object.entries(values).toSorted(([a], [b]) => (a < b ? -1 : 1));
}

export const label = metadataCommand('label', 'labels', 'labeled');
export const annotate = metadataCommand('annotate', 'annotations', 'annotated');
