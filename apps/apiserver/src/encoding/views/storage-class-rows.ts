import { isDefaultStorageClass, storageClasses, type StorageClass } from '@wherry/api';
import { newestObject } from '../../admission/plugins/find-objects.ts';
import type { Served } from '../../registry/served.ts';
import type { TableRows } from './table-rows.ts';

/**
 * Returns the rows for one list of StorageClasses. Several classes can have the annotation of the default class, but
 * only the one that claims get is shown as default. Such rows depend on other objects, so they cannot be cached.
 */
export function storageClassRows({ cache }: Served): Pick<TableRows, 'cells'> {
  const marked = cache
    .list()
    .map(({ object }) => object as StorageClass)
    .filter(isDefaultStorageClass);
  const defaultName = newestObject(marked)?.metadata.name;
  return {
    cells(entry, now) {
      const object = entry.object as StorageClass;
      const { metadata } = object;
      const shown = metadata.name === defaultName ? object : { ...object, metadata: { ...metadata, annotations: {} } };
      return JSON.stringify(storageClasses.columns.map((column) => column.cell(shown, now)));
    },
  };
}
