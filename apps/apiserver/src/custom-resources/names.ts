import { withCondition, type CustomResourceDefinition, type CustomResourceDefinitionNames } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { findCondition } from '../schemas/definition/conditions.ts';
import type { TakenNameLookup } from './accepted-names.ts';

type Status = NonNullable<CustomResourceDefinition['status']>;

/**
 * Decides whether a definition can have the names that it requests.
 * @returns its status with acceptedNames and the conditions NamesAccepted and Established, or undefined if nothing
 * changes
 */
export function statusWithAcceptedNames(
  definition: CustomResourceDefinition,
  taken: TakenNameLookup,
  now: string,
): Status | undefined {
  const { spec, status } = definition;
  const before = status?.acceptedNames;
  if (deepEqual(spec.names, before)) return undefined;
  const { accepted, conflict } = acceptNames(spec.names, before, taken);
  const fine = conflict === undefined;
  let conditions = withCondition(
    status?.conditions,
    {
      type: 'NamesAccepted',
      status: fine ? 'True' : 'False',
      reason: conflict?.reason ?? 'NoConflicts',
      message: conflict?.message ?? 'no conflicts found',
    },
    now,
  );
  if (findCondition(definition, 'Established')?.status !== 'True') {
    conditions = withCondition(
      conditions,
      {
        type: 'Established',
        status: 'False',
        reason: fine ? 'Installing' : 'NotAccepted',
        message: fine ? 'the initial names have been accepted' : 'not all names are accepted',
      },
      now,
    );
  }
  const next: Status = { ...status, acceptedNames: accepted, conditions };
  return deepEqual(next, status) ? undefined : next;
}

/**
 * Returns the names that the definition can have: the requested ones if they are free, and otherwise the previous ones.
 * As in upstream, `conflict` only describes the last conflict.
 */
function acceptNames(
  wanted: CustomResourceDefinitionNames,
  before: CustomResourceDefinitionNames | undefined,
  taken: TakenNameLookup,
) {
  const accepted: CustomResourceDefinitionNames = { ...(before ?? { plural: '', kind: '' }) };
  let conflict: { reason: string; message: string } | undefined;
  const inUse = (name: string) => `${JSON.stringify(name)} is already in use`;
  const settle = (
    field: 'plural' | 'singular' | 'kind' | 'listKind',
    isUsed: (name: string) => boolean,
    reason: string,
  ) => {
    const name = wanted[field];
    if (name !== undefined && name !== before?.[field] && isUsed(name)) conflict = { reason, message: inUse(name) };
    else accepted[field] = name as string;
  };
  settle('plural', taken.resource, 'PluralConflict');
  settle('singular', taken.resource, 'SingularConflict');
  const own = new Set(before?.shortNames ?? []);
  const lost = (wanted.shortNames ?? []).filter((name) => !own.has(name) && taken.resource(name));
  if (lost.length > 0) conflict = { reason: 'ShortNamesConflict', message: shortNames(lost.map(inUse)) };
  else accepted.shortNames = wanted.shortNames;
  settle('kind', taken.kind, 'KindConflict');
  settle('listKind', taken.kind, 'ListKindConflict');
  accepted.categories = wanted.categories;
  return { accepted, conflict };
}

function shortNames(messages: readonly string[]): string {
  return messages.length === 1 ? messages[0]! : `[${messages.join(', ')}]`;
}
