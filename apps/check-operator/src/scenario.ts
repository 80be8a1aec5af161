import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { isNotFound, StatusError } from '@wherry/apimachinery';
import { retry } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { creationRank } from '@wherry/client/manifests';
import { applyManifests, findResource, readManifests, type Manifest } from '@wherry/standalone/for-check-operator';

export interface Step {
  readonly title: string;
  readonly delete: readonly Manifest[];
  readonly apply: readonly Manifest[];
  /** Parts of objects that must exist at the end of the step. */
  readonly expect: readonly Manifest[];
}

/** An object of the scenario, with the meaning of its file's name. */
interface StepPart {
  readonly manifest: Manifest;
  readonly number: number;
  readonly action: string;
}

export const emptyStep: Step = { title: 'the start', delete: [], apply: [], expect: [] };

/** Reads a scenario. Step 0 is the start of the operator, which needs the definitions of step 1 already. */
export async function readScenario(path: string | URL): Promise<{ steps: Step[]; definitions: Manifest[] }> {
  const manifests = await readManifests([path], false);
  const isFolder = statSync(path).isDirectory();
  const parts = manifests.map((manifest) =>
    isFolder ? parseFileName(manifest) : { manifest, number: 1, action: 'apply' },
  );
  parts.sort((a, b) => a.number - b.number);
  const groups = Map.groupBy(parts, ({ number }) => number);
  const [first, ...later] = [...groups.values()].map(toStep);
  if (first === undefined) throw new Error(`the scenario "${String(path)}" contains no objects`);
  const definitions = first.apply.filter(({ object }) => object.kind === 'CustomResourceDefinition');
  const apply = first.apply.filter((manifest) => !definitions.includes(manifest));
  return { steps: [emptyStep, { ...first, apply }, ...later], definitions };
}

/** Deletes and applies the objects of a step. Server errors are retried, because a webhook may be restarting. */
export async function performStep(
  client: RestClient,
  step: Step,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const options = { timeoutMs, intervalMs: 100, signal, isTemporary: isServerError };
  for (const manifest of step.delete) await retry(() => deleteObject(client, manifest, signal), options);
  for (const manifest of step.apply) await retry(() => applyManifests(client, [manifest], { signal }), options);
}

/** Whether a value has all fields of `part`. Each item of a list in `part` must match some item of the value. */
export function contains(value: unknown, part: unknown): boolean {
  if (Array.isArray(part)) {
    return Array.isArray(value) && part.every((item) => value.some((one) => contains(one, item)));
  }
  if (typeof part !== 'object' || part === null) return (value ?? null) === part;
  return Object.entries(part).every(([key, field]) =>
    contains((value as Record<string, unknown> | undefined)?.[key], field),
  );
}

/** A name starts with the number of its step, which `delete` or `expect` may follow: `2-expect-ready.yaml`. */
function parseFileName(manifest: Manifest): StepPart {
  const [, number, action = 'apply'] = /^(\d+)(?:[-_](delete|expect)[-_.])?/.exec(fileNameOf(manifest)) ?? [];
  if (number === undefined) {
    throw new Error(`${manifest.file}: the name of a step must begin with a number, as in 1-create.yaml`);
  }
  if (action === 'delete' && !manifest.object.metadata?.name) {
    throw new Error(`${manifest.file}: an object to delete needs metadata.name`);
  }
  return { manifest, number: Number(number), action };
}

function toStep(parts: readonly StepPart[], index: number): Step {
  const manifestsTo = (action: string) =>
    parts.filter((part) => part.action === action).map(({ manifest }) => manifest);
  const apply = manifestsTo('apply').toSorted((a, b) => creationRank(a.object.kind) - creationRank(b.object.kind));
  const main = apply[0] ?? parts[0]!.manifest;
  const title = `step ${index + 1} (${fileNameOf(main)})`;
  return { title, delete: manifestsTo('delete'), apply, expect: manifestsTo('expect') };
}

/** All manifests of a scenario come from files. */
function fileNameOf({ file }: Manifest): string {
  return basename(file!);
}

async function deleteObject(client: RestClient, { object, file }: Manifest, signal: AbortSignal): Promise<void> {
  const { name = '', namespace = 'default' } = object.metadata ?? {};
  const resource = await findResource(client, object, signal);
  try {
    await client.resource(resource).delete(name, { namespace, propagationPolicy: 'Background', signal });
  } catch (error) {
    throw isNotFound(error) ? new Error(`${file}: ${object.kind} ${name} does not exist`, { cause: error }) : error;
  }
}

function isServerError(error: unknown): boolean {
  return [error, (error as Error).cause].some((one) => one instanceof StatusError && (one.status.code ?? 0) >= 500);
}
