import type { KubeObject } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics/duration';
import type { Column } from '../resource.ts';

type CellFunction<T> = Column<T>['cell'];

/** A printer column that `kubectl get` always shows. */
export function column<T>(
  name: string,
  description: string,
  cell: CellFunction<T>,
  type: Column<T>['type'] = 'string',
): Column<T> {
  return { name, type, description, priority: 0, cell };
}

/** A column that only `kubectl get -o wide` shows. */
export function wideColumn<T>(name: string, description: string, cell: CellFunction<T>): Column<T> {
  return { name, type: 'string', description, priority: 1, cell };
}

export function ageSince(timestamp: string | undefined, now: Date): string {
  return timestamp === undefined ? '<unknown>' : humanDuration(now.getTime() - Date.parse(timestamp));
}

export const nameColumn: Column<KubeObject> = {
  name: 'Name',
  type: 'string',
  format: 'name',
  description: 'Name of the object.',
  priority: 0,
  cell: (object) => object.metadata.name,
};

export const ageColumn: Column<KubeObject> = {
  name: 'Age',
  type: 'string',
  description: 'Time since the object was created.',
  priority: 0,
  cell: (object, now) => ageSince(object.metadata.creationTimestamp, now),
};
