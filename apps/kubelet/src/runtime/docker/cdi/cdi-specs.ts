import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isMap } from '@wherry/apimachinery';
import { ignoreMissing } from '@wherry/basics';
import { manifestDocuments } from '@wherry/client/manifests';
import { DeviceError } from '../../runtime-error.ts';

/** A file of the Container Device Interface. Its edits are checked when a container needs them. */
interface CdiSpec {
  readonly kind: string;
  readonly containerEdits?: unknown;
  readonly devices: readonly { readonly name: string; readonly containerEdits?: unknown }[];
}

/** The `containerEdits` of a device or of its file. */
export interface CdiEdits {
  readonly device: string;
  readonly edits: unknown;
}

const maxSpecBytes = 4 * 2 ** 20;

/**
 * Returns the edits for devices such as vendor.com/gpu=0. The edits of a file come once, before those of its devices.
 * @param dirs the directories with specs; a later one has priority
 * @throws {DeviceError} if a device has no spec, or two in one directory
 */
export async function findCdiEdits(names: readonly string[], dirs: readonly string[]): Promise<CdiEdits[]> {
  const problems: string[] = [];
  const byDir = await Promise.all(dirs.map((dir) => readSpecs(dir, problems)));
  const definitions = byDir.toReversed().map((specs) => {
    const devices = specs.flatMap((spec) => spec.devices.map((device) => ({ spec, device })));
    return Map.groupBy(devices, ({ spec, device }) => `${spec.kind}=${device.name}`);
  });
  const used = new Set<CdiSpec>();
  return names.flatMap((name) => {
    const [found, other] = definitions.find((inDir) => inDir.has(name))?.get(name) ?? [];
    if (found === undefined || other !== undefined) {
      const reason = other
        ? 'it is defined twice'
        : [`no spec in ${dirs.join(' or ')}`, ...problems.slice(0, 3)].join('; ');
      throw new DeviceError(`unresolvable CDI devices ${name}: ${reason}`);
    }
    const common = used.has(found.spec) ? [] : [found.spec.containerEdits];
    used.add(found.spec);
    return [...common, found.device.containerEdits].map((edits) => ({ device: name, edits: edits ?? {} }));
  });
}

/** A file that cannot be read is added to `problems`, because it must not affect the devices of other files. */
async function readSpecs(dir: string, problems: string[]): Promise<CdiSpec[]> {
  const specs: CdiSpec[] = [];
  for (const name of (await readdir(dir).catch(ignoreMissing)) ?? []) {
    if (!/\.(json|yaml)$/.test(name)) continue;
    try {
      specs.push(await readSpec(join(dir, name)));
    } catch (error) {
      problems.push(`${join(dir, name)} is invalid: ${(error as Error).message}`);
    }
  }
  return specs;
}

async function readSpec(path: string): Promise<CdiSpec> {
  const file = await stat(path);
  if (!file.isFile() || file.size > maxSpecBytes) throw new Error('expected a regular file of at most 4 MiB');
  const [spec] = manifestDocuments(await readFile(path, 'utf8'), (reason) => new Error(reason));
  if (
    !isMap(spec) ||
    typeof spec['kind'] !== 'string' ||
    !Array.isArray(spec['devices']) ||
    !spec['devices'].every(isMap)
  )
    throw new Error('expected the fields kind and devices');
  return spec as unknown as CdiSpec;
}
