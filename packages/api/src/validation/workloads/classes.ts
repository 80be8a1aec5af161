import { fieldDuplicate, fieldForbidden, isDns1123Label } from '@wherry/apimachinery';
import type { RuntimeClass } from '../../types/node.ts';
import { systemPriorityClasses, type PriorityClass } from '../../types/scheduling.ts';
import { validateImmutable, validateLabels } from '../metadata.ts';
import { validateResourceRequirements } from '../resource-requirements.ts';
import { validateTolerations } from '../pod/scheduling.ts';
import { invalidWithMessages, validateRequiredEnum, type FieldErrors } from '../rules.ts';

const highestUserDefinablePriority = 1_000_000_000;

export function* validatePriorityClass(object: PriorityClass): FieldErrors {
  const { name } = object.metadata;
  const value = object.value ?? 0;
  if (name?.startsWith('system-')) {
    const classError = systemPriorityClassError(object);
    if (classError !== undefined) {
      const detail = `priority class names with 'system-' prefix are reserved for system use only. error: ${classError}`;
      yield fieldForbidden('metadata.name', detail);
    }
  } else if (value > highestUserDefinablePriority) {
    const detail = `maximum allowed value of a user defined priority is ${highestUserDefinablePriority}`;
    yield fieldForbidden('value', detail);
  }
  yield* validateRequiredEnum(object.preemptionPolicy, ['PreemptLowerPriority', 'Never'], 'preemptionPolicy');
}

function systemPriorityClassError(object: PriorityClass): string | undefined {
  const { name } = object.metadata;
  const known = systemPriorityClasses.find((candidate) => candidate.name === name);
  if (known === undefined) return `${name} is not a known system priority class`;
  if ((object.value ?? 0) !== known.value) return `value of ${name} PriorityClass must be ${known.value}`;
  return object.globalDefault ? `globalDefault of ${name} PriorityClass must be false` : undefined;
}

export function* validatePriorityClassUpdate(object: PriorityClass, old: PriorityClass): FieldErrors {
  if ((object.value ?? 0) !== (old.value ?? 0)) yield fieldForbidden('value', 'may not be changed in an update.');
  yield* validateImmutable(object.preemptionPolicy, old.preemptionPolicy, 'preemptionPolicy');
}

export function* validateRuntimeClass(object: RuntimeClass): FieldErrors {
  yield* invalidWithMessages(isDns1123Label(object.handler), object.handler, 'handler');
  const limits = object.overhead?.podFixed;
  if (limits !== undefined) yield* validateResourceRequirements({ limits }, 'overhead');
  const { scheduling } = object;
  if (scheduling === undefined) return;
  yield* validateLabels(scheduling.nodeSelector, 'scheduling.nodeSelector');
  const list = scheduling.tolerations ?? [];
  yield* validateTolerations(list, 'scheduling.tolerations');
  const seen = new Set<string>();
  for (const [index, toleration] of list.entries()) {
    const { key, operator, value, effect, tolerationSeconds } = toleration;
    const identity = JSON.stringify([key, operator, value, effect, tolerationSeconds]);
    if (seen.has(identity)) yield fieldDuplicate(`scheduling.tolerations[${index}]`, toleration);
    seen.add(identity);
  }
}

export function* validateRuntimeClassUpdate(object: RuntimeClass, old: RuntimeClass): FieldErrors {
  yield* validateRuntimeClass(object);
  yield* validateImmutable(object.handler, old.handler, 'handler');
}
