import type { Field, FieldNumber } from '@wherry/apimachinery';

// Protobuf numbers of the fields for which a plain number in the declaration is not enough.

type Fields = Readonly<Record<string, Field>>;
type InlineMessage = (number: FieldNumber) => FieldNumber;

/**
 * Declares a message that is nested in protobuf, but whose fields belong to the parent object in JSON. Upstream's Go
 * types mark it with `json:",inline"`.
 *
 * @example
 * // message Volume { VolumeSource volumeSource = 2; } and message VolumeSource { NFSVolumeSource nfs = 7; }
 * const inVolumeSource = inlineMessage(2, 'VolumeSource');
 * const Volume = object('io.k8s.api.core.v1.Volume', { nfs: optional(inVolumeSource(7), NFSVolumeSource) });
 */
export function inlineMessage(messageNumber: number, message: string): InlineMessage {
  return (number) => ({ message, messageNumber, number });
}

/** The inline message with the name of a ConfigMap or Secret, in the schemas that refer to one. */
export const inLocalObjectReference: InlineMessage = inlineMessage(1, 'LocalObjectReference');

/** Returns shared fields for a schema that has all of them in an inline message. */
export function inlineFields<F extends Fields>(inMessage: InlineMessage, fields: F): F {
  return mapNumbers(fields, (number) => (number === undefined ? undefined : inMessage(number)));
}

/** Returns shared fields for a schema in which some of them have other numbers. */
export function renumbered<F extends Fields>(fields: F, numbers: Partial<Record<keyof F, number>>): F {
  return mapNumbers(fields, (number, name) => numbers[name] ?? number);
}

function mapNumbers<F extends Fields>(
  fields: F,
  change: (number: Field['number'], name: keyof F) => Field['number'],
): F {
  const entries = Object.entries(fields).map(([name, field]) => [
    name,
    { ...field, number: change(field.number, name) },
  ]);
  return Object.fromEntries(entries) as F;
}
