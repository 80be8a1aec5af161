import { CliError, type CommandSpec, defineCommand, throwCollected, addSourceToError } from '@wherry/command-line';
import { printerOptions, ResultPrinter } from '../../printing/result-printer.ts';
import { createPrinter } from '../../printing/printer.ts';
import { serverResources } from '../../resources/discovery.ts';
import type { ApiResource } from '../../resources/api-resource.ts';
import type { ResourceInfo } from '../../resources/read-objects.ts';
import { filterBySelector, resolveTargets } from '../../resources/select.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import { type DryRun, parseCascade, parseDryRun } from '../../resources/write-options.ts';
import { maxWaitMs } from '../../resources/watch.ts';
import { applyFlags, type ApplyInvocation } from './apply-flags.ts';
import { editLastApplied, setLastApplied, viewLastApplied } from './apply-last-applied.ts';
import { applyObjectClientSide, applyObjectServerSide } from './apply-object.ts';

const applyFiles = defineCommand({
  name: 'apply',
  summary: 'Apply a configuration to a resource by file name or stdin',
  usage: '(-f FILENAME)',
  examples: `# Apply a manifest
wherry apply -f web.yaml
# Apply all manifests in a directory and its subdirectories
wherry apply -R -f manifests/
# Apply a manifest with server-side apply
wherry apply --server-side -f web.yaml
# Apply a manifest from standard input
cat web.yaml | wherry apply -f -
# Apply a directory, and delete objects with the label that were applied before and are no longer in it
wherry apply --prune -l app=web -f manifests/`,
  flags: applyFlags,
  run: runApply,
});

export const apply: CommandSpec = { ...applyFiles, subcommands: [editLastApplied, setLastApplied, viewLastApplied] };

async function runApply(invocation: ApplyInvocation): Promise<void> {
  const { flags, args, session, io } = invocation;
  if (args.length > 0)
    throw new CliError(`Unexpected args: [${args.join(' ')}]\nSee 'wherry apply -h' for help and examples`);
  const dryRun = parseDryRun(flags['dry-run']);
  checkFlags(invocation, dryRun);
  const results = await ApplyResultPrinter.create(invocation, dryRun);
  const chosen = await resolveTargets(session, io, {
    args,
    filenames: flags.filename,
    recursive: flags.recursive,
    verb: 'apply',
  });
  const infos = await filterBySelector(chosen.kind === 'objects' ? chosen.infos : [], flags.selector);
  if (infos.length === 0) throw new CliError('no objects passed to apply');
  if (flags.prune) await readPruneKinds(invocation);
  // After an error in a file, its objects must not be pruned.
  const errors = session.deferredErrors.splice(0);
  const uids = new Set<string>();
  const namespaces = new Set<string>();
  for (const info of infos) {
    try {
      const { object, operation } = flags['server-side']
        ? await applyObjectServerSide(invocation, info, dryRun)
        : await applyObjectClientSide(invocation, info, dryRun);
      if (object.metadata.uid) uids.add(object.metadata.uid);
      if (info.namespace) namespaces.add(info.namespace);
      results.print(info, object, operation);
    } catch (error) {
      const hasContext = (error as Error).message.startsWith('error when ');
      const plain = hasContext || error instanceof CliError || flags['server-side'];
      errors.push(plain ? error : addSourceToError(error, 'applying', info.source));
    }
  }
  if (errors.length === 0) results.end();
  throwCollected(errors);
  if (flags.prune) await pruneObjects(invocation, dryRun, { uids, namespaces }, results);
}

function checkFlags({ flags }: ApplyInvocation, dryRun: DryRun): void {
  if (flags['force-conflicts'] && !flags['server-side']) {
    throw new CliError('--force-conflicts only works with --server-side');
  }
  if (dryRun === 'client' && flags['server-side']) {
    throw new CliError("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)");
  }
  if (flags.filename.length === 0) throw new CliError('must specify one of -f and -k');
  if (flags.force && flags['server-side']) throw new CliError('--force cannot be used with --server-side');
  if (flags.force && dryRun === 'server') throw new CliError('--dry-run=server cannot be used with --force');
  if (flags.subresource && !flags['server-side'])
    throw new CliError('--subresource can only be specified for --server-side');
  if (flags.all && flags.selector) throw new CliError('cannot set --all and --selector at the same time');
  if (flags.prune && !flags.all && !flags.selector) {
    throw new CliError(
      'all resources selected for prune without explicitly passing --all. To prune all resources, pass the --all flag. If you did not mean to prune all resources, specify a label selector',
    );
  }
}

/** Prints each result as soon as it is known, or with --output all objects at the end as one document. */
class ApplyResultPrinter {
  readonly #outcome: ResultPrinter;
  readonly #print: ((objects: readonly Unstructured[]) => void) | undefined;
  readonly #objects: Unstructured[] = [];

  private constructor(resultPrinter: ResultPrinter, print: ((objects: readonly Unstructured[]) => void) | undefined) {
    this.#outcome = resultPrinter;
    this.#print = print;
  }

  static async create(invocation: ApplyInvocation, dryRun: DryRun): Promise<ApplyResultPrinter> {
    const { flags, out } = invocation;
    const resultPrinter = await ResultPrinter.create(invocation, dryRun);
    if (flags.output === '' || flags.output === 'name') return new ApplyResultPrinter(resultPrinter, undefined);
    const printer = await createPrinter(printerOptions(flags));
    return new ApplyResultPrinter(resultPrinter, (objects) => {
      const [first] = objects;
      if (!first) return;
      const list = { apiVersion: 'v1', items: [...objects], kind: 'List', metadata: {} };
      out(printer.print(objects.length === 1 ? first : list));
    });
  }

  print({ resource }: ResourceInfo, object: Unstructured, operation: string): void {
    if (this.#print) this.#objects.push(object);
    else this.#outcome.print(resource, object, operation);
  }

  end(): void {
    this.#print?.(this.#objects);
  }
}

async function readPruneKinds({ flags, session }: ApplyInvocation): Promise<readonly ApiResource[]> {
  const { resolvePruneAllowlist } = await import('./prune.ts');
  return resolvePruneAllowlist(await serverResources(session), flags['prune-allowlist']);
}

async function pruneObjects(
  invocation: ApplyInvocation,
  dryRun: DryRun,
  applied: { readonly uids: ReadonlySet<string>; readonly namespaces: ReadonlySet<string> },
  results: ApplyResultPrinter,
): Promise<void> {
  const { flags, session } = invocation;
  const { prune } = await import('./prune.ts');
  if (flags['prune-allowlist'].length === 0) {
    invocation.err(
      'Warning: Deprecated: wherry apply will no longer prune non-namespaced resources by default when used with the --namespace flag in a future release. To preserve the current behaviour, list the resources you want to target explicitly in the --prune-allowlist flag.\n',
    );
  }
  const deleted: ResourceInfo[] = [];
  const options = {
    selector: flags.selector,
    dryRun,
    propagationPolicy: parseCascade(flags.cascade),
    gracePeriodSeconds: flags['grace-period'],
  };
  await prune(session, await readPruneKinds(invocation), applied, options, ({ info, object }) => {
    deleted.push(info);
    results.print(info, object, 'pruned');
  });
  if (!flags.wait || dryRun !== 'none') return;
  const { waitForDeletion } = await import('../modify/delete.ts');
  for (const info of deleted) await waitForDeletion(invocation, info, undefined, flags.timeout || maxWaitMs);
}
