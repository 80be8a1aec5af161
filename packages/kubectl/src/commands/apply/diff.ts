import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import {
  bool,
  CliError,
  defineCommand,
  explainError,
  type Invocation,
  type Io,
  type Session,
  SilentExit,
  string,
  throwCollected,
  addSourceToError,
} from '@wherry/command-line';
import { escapeFileName } from '../../file-name.ts';
import { sortKeys } from '../../json.ts';
import { withoutManagedFields } from '../../printing/printer.ts';
import { toYaml } from '../../printing/yaml.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { serverResources } from '../../resources/discovery.ts';
import { getObjectIfExists, type ResourceInfo } from '../../resources/read-objects.ts';
import { filterBySelector, resolveTargets, selectionFlags } from '../../resources/select.ts';
import { withoutResourceVersion, type Unstructured } from '../../resources/unstructured.ts';
import { writeQuery } from '../../resources/write-options.ts';
import { applyFlags } from './apply-flags.ts';
import { createApplyPatch } from './apply-patch.ts';
import {
  clientSideApplyManager,
  lastAppliedOf,
  serverSideApplyManager,
  withoutLastApplied,
} from '../../resources/last-applied.ts';
import { prune, resolvePruneAllowlist } from './prune.ts';

const { filename, recursive, selector } = selectionFlags;

const diffFlags = {
  filename,
  recursive,
  selector,
  'field-manager': string('Name of the manager used to track field ownership.', 'kubectl-client-side-apply'),
  'force-conflicts': bool('If true, server-side apply will force the changes against conflicts.'),
  prune: bool('Include resources that would be deleted by pruning.'),
  'prune-allowlist': applyFlags['prune-allowlist'],
  'server-side': bool('If true, apply runs in the server instead of the client.'),
  'show-managed-fields': bool('If true, include managed fields in the diff.'),
  'show-secrets': bool('If true, do not mask the values of Secrets in the diff.'),
};

export const diff = defineCommand({
  name: 'diff',
  summary: 'Diff the live version against a would-be applied version',
  usage: '-f FILENAME',
  description: `Show the changes that "wherry apply" would make, based on a dry run on the server.

The environment variable KUBECTL_EXTERNAL_DIFF selects the program that compares the versions (default: diff -u -N).

Exit status: 0 if there are no differences, 1 if there are differences, greater than 1 if an error occurred.`,
  examples: `# Show what would change if you applied a manifest
wherry diff -f web.yaml
# Show the differences in color
KUBECTL_EXTERNAL_DIFF="colordiff -N -u" wherry diff -f web.yaml`,
  flags: diffFlags,
  run: async (invocation) => {
    try {
      await diffObjects(invocation);
    } catch (error) {
      if (error instanceof SilentExit) throw error;
      // Exit code 1 means that there are differences, so errors use a higher one.
      invocation.err(explainError(error, invocation.path).text);
      throw new SilentExit(error instanceof CliError ? Math.max(error.exitCode, 2) : 2);
    }
  },
});

async function diffObjects(invocation: Invocation<typeof diffFlags>): Promise<void> {
  const { flags, session, io, args } = invocation;
  if (args.length > 0) {
    throw new CliError(`Unexpected args: [${args.join(' ')}]\nSee 'wherry diff -h' for help and examples`);
  }
  if (flags.filename.length === 0) throw new CliError('must specify one of -f and -k');
  if (flags['force-conflicts'] && !flags['server-side']) {
    throw new CliError('--force-conflicts only works with --server-side');
  }
  const { filename: filenames } = flags;
  const chosen = await resolveTargets(session, io, { args, filenames, recursive: flags.recursive, verb: 'diff' });
  const infos = chosen.kind === 'objects' ? chosen.infos : [];
  const errors: unknown[] = [];
  const applied = { uids: new Set<string>(), namespaces: new Set<string>() };
  const from = await mkdtemp(join(tmpdir(), 'LIVE-'));
  const to = await mkdtemp(join(tmpdir(), 'MERGED-'));
  try {
    for (const info of await filterBySelector(infos, flags.selector)) {
      try {
        const live = await getObjectIfExists(session, info);
        const merged = await dryRunApply(session, info, live, {
          serverSide: flags['server-side'],
          force: flags['force-conflicts'],
          fieldManager: flags['field-manager'],
        });
        applied.uids.add(live?.metadata.uid ?? '');
        if (info.namespace) applied.namespaces.add(info.namespace);
        write(info, live, merged);
      } catch (error) {
        errors.push(addSourceToError(error, 'diffing', info.source));
      }
    }
    throwCollected(errors);
    if (flags.prune) {
      const kinds = resolvePruneAllowlist(await serverResources(session), flags['prune-allowlist']);
      const options = {
        selector: flags.selector,
        dryRun: 'client',
        propagationPolicy: '',
        gracePeriodSeconds: -1,
      } as const;
      await prune(session, kinds, applied, options, ({ info, object }) => write(info, object, undefined));
    }
    const code = await runDiffProgram(from, to, io);
    if (code === 1) throw new SilentExit(1);
    if (code !== 0) throw new CliError(`exit status ${code}`, code);
  } finally {
    await rm(from, { recursive: true, force: true });
    await rm(to, { recursive: true, force: true });
  }

  function write(info: ResourceInfo, live: Unstructured | undefined, merged: Unstructured | undefined): void {
    const [before, after] = flags['show-secrets'] ? [live, merged] : maskSecret(live, merged);
    for (const [folder, object] of [
      [from, before],
      [to, after],
    ] as const)
      if (object)
        writeFileSync(
          join(folder, escapeFileName(fileNameOf(info))),
          toYaml(flags['show-managed-fields'] ? object : withoutManagedFields(object)),
        );
  }
}

/**
 * Returns the name of the file that contains an object for the diff program, such as `apps.v1.Deployment.default.web`.
 */
function fileNameOf({ resource, namespace = '', name }: ResourceInfo): string {
  const parts = [resource.version, resource.kind, namespace, name];
  return [...(resource.group ? [resource.group] : []), ...parts].join('.');
}

const safeArgument = /^[a-zA-Z0-9=-]+$/;

/**
 * Compares two folders with the program in KUBECTL_EXTERNAL_DIFF, or else with `diff -u -N`. Returns the program's exit
 * code. The variable may also contain arguments. Like kubectl, this function ignores arguments with characters other
 * than letters, digits, `-` and `=`, so that they cannot contain paths.
 */
export async function runDiffProgram(from: string, to: string, io: Io): Promise<number> {
  const command = (io.env['KUBECTL_EXTERNAL_DIFF'] ?? '').split(' ').filter((arg) => arg !== '');
  const [program = 'diff', ...rest] = command;
  const args = command.length > 0 ? rest.filter((arg) => safeArgument.test(arg)) : ['-u', '-N'];
  return await new Promise((resolve, reject) => {
    const child = spawn(program, [...args, from, to], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...io.env },
      cwd: io.cwd,
    });
    child.stdout.on('data', (chunk: Buffer) => io.stdout.write(chunk));
    child.stderr.on('data', (chunk: Buffer) => io.stderr.write(chunk));
    child.once('error', (cause) => {
      reject(new CliError(`failed to run ${JSON.stringify(program)}: ${cause.message}`, 2));
    });
    child.once('close', (code) => resolve(code ?? 2));
  });
}

type Data = Record<string, unknown>;

/** Replaces the values of a Secret, so that the output shows only whether they differ. */
export function maskSecret(
  before: Unstructured | undefined,
  after: Unstructured | undefined,
): [Unstructured | undefined, Unstructured | undefined] {
  const kind = before ?? after;
  if (kind?.kind !== 'Secret' || kind.apiVersion !== 'v1') return [before, after];
  const from = dataOf(before);
  const to = dataOf(after);
  const masked = (own: Data, other: Data, arg: string): Data =>
    Object.fromEntries(
      Object.keys(own).map((key) => [key, key in other && own[key] !== other[key] ? `*** (${arg})` : '***']),
    );
  return [withData(before, masked(from, to, 'before')), withData(after, masked(to, from, 'after'))];
}

function dataOf(object: Unstructured | undefined): Data {
  return (object?.['data'] ?? {}) as Data;
}

function withData(object: Unstructured | undefined, data: Data): Unstructured | undefined {
  return object && object['data'] ? { ...object, data } : object;
}

export interface DryRunApplyOptions {
  readonly serverSide: boolean;
  readonly force: boolean;
  readonly fieldManager: string;
}

/** Returns the object as `apply` would store it, by a dry run on the server. */
export async function dryRunApply(
  session: Session,
  info: ResourceInfo,
  live: Unstructured | undefined,
  { serverSide, force, fieldManager }: DryRunApplyOptions,
): Promise<Unstructured> {
  const local = info.object;
  if (!local) throw new Error(`nothing to apply to ${info.name}`);
  const path = resourcePath(info.resource, info.namespace, info.name);
  if (serverSide) {
    const manager = fieldManager === clientSideApplyManager ? serverSideApplyManager : fieldManager;
    return await session.request<Unstructured>({
      method: 'PATCH',
      path,
      query: { ...writeQuery('server', manager), force: force ? 'true' : undefined },
      contentType: 'application/apply-patch+yaml',
      body: local,
    });
  }
  if (!live) {
    return await session.request<Unstructured>({
      method: 'POST',
      path: resourcePath(info.resource, info.namespace),
      query: writeQuery('server', fieldManager),
      body: withoutResourceVersion(local),
    });
  }
  const modified = sortKeys(withoutLastApplied(local)) as Unstructured;
  const { patch, contentType } = createApplyPatch(info.resource, lastAppliedOf(live), modified, live);
  const query = writeQuery('server', fieldManager);
  return await session.request<Unstructured>({ method: 'PATCH', path, query, contentType, body: patch });
}
