import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Service } from '@wherry/api';
import { sharedExport, sharedExportOf } from '@wherry/api/shared-export';
import type { Informer } from '@wherry/client';
import type { ExportKeeper, KeeperOptions } from './export-keeper.ts';

/**
 * Does this node's part of the add-on `shared` until the signal is aborted. Its code is loaded only if the add-on is or
 * was enabled. Resolves after the first attempt to write the rules, so that no pod starts before them after a boot.
 * @param services an informer that has synced
 */
export async function followSharedExport(
  services: Informer<Service>,
  options: Omit<KeeperOptions, 'marker'>,
): Promise<void> {
  const marker = join(options.rootDir, 'network', 'shared-export.json');
  let keeper: Promise<ExportKeeper> | undefined;
  const follow = async (service?: Service): Promise<void> => {
    keeper ??= import('./export-keeper.ts').then(({ ExportKeeper }) => new ExportKeeper({ ...options, marker }));
    (await keeper).follow(service && sharedExportOf(service));
  };
  const changed = ({ metadata }: Service, current?: Service): void => {
    const { namespace, name } = sharedExport.service;
    if (metadata.namespace === namespace && metadata.name === name) void follow(current);
  };
  services.addHandler({ onAdd: (added) => changed(added, added), onUpdate: changed, onDelete: (old) => changed(old) });
  if (keeper === undefined && existsSync(marker)) await follow();
  await (await keeper)?.guarded;
}
