import {
  deepEqual,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  fieldTooLong,
  isDns1123Subdomain,
} from '@wherry/apimachinery';
import type { VolumeAttachment, VolumeAttachmentSource, VolumeError } from '../../types/storage.ts';
import { byteLength } from '../metadata.ts';
import {
  inclusiveRangeMessage,
  invalidWithMessages,
  maxInt32,
  validateDns1123Subdomain,
  type FieldErrors,
} from '../rules.ts';
import { validateCsiDriverName } from './csi.ts';
import { validateInlineVolumeSpec } from './persistent-volume.ts';

const maxAttachmentMetadataBytes = 256 * 1024;
const maxVolumeErrorBytes = 1024;

export function* validateVolumeAttachment(object: VolumeAttachment): FieldErrors {
  const { attacher, source, nodeName } = object.spec;
  yield* validateVolumeAttachmentFields(object);
  yield* validateCsiDriverName(attacher, 'spec.attacher');
  const volume = source.persistentVolumeName;
  if (volume !== undefined)
    yield* invalidWithMessages(isDns1123Subdomain(volume), volume, 'spec.source.persistentVolumeName');
  else if (source.inlineVolumeSpec !== undefined)
    yield* validateInlineVolumeSpec(source.inlineVolumeSpec, 'spec.source.inlineVolumeSpec');
  yield* validateDns1123Subdomain(nodeName, 'spec.nodeName');
}

export function* validateVolumeAttachmentUpdate(object: VolumeAttachment, old: VolumeAttachment): FieldErrors {
  yield* validateVolumeAttachmentFields(object);
  if (!deepEqual(object.spec, old.spec)) yield fieldInvalid('spec', object.spec, 'field is immutable');
}

function* validateVolumeAttachmentFields({ spec, status }: VolumeAttachment): FieldErrors {
  if (spec.attacher === '') yield fieldRequired('spec.attacher');
  yield* validateVolumeAttachmentSource(spec.source, 'spec.source');
  let bytes = 0;
  for (const [key, value] of Object.entries(status?.attachmentMetadata ?? {})) {
    bytes += byteLength(key) + byteLength(value);
  }
  if (bytes > maxAttachmentMetadataBytes) yield fieldTooLong('status.attachmentMetadata', maxAttachmentMetadataBytes);
  yield* validateVolumeError(status?.attachError, 'status.attachError');
  yield* validateVolumeError(status?.detachError, 'status.detachError');
}

function* validateVolumeAttachmentSource(
  { inlineVolumeSpec, persistentVolumeName }: VolumeAttachmentSource,
  field: string,
): FieldErrors {
  const detail = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  if (inlineVolumeSpec === undefined && persistentVolumeName === undefined) yield fieldRequired(field, detail);
  else if (inlineVolumeSpec !== undefined && persistentVolumeName !== undefined) yield fieldForbidden(field, detail);
  else if (persistentVolumeName === '') {
    yield fieldRequired(`${field}.persistentVolumeName`, 'must specify non empty persistentVolumeName');
  }
}

function* validateVolumeError(error: VolumeError | undefined, field: string): FieldErrors {
  if (byteLength(error?.message ?? '') > maxVolumeErrorBytes)
    yield fieldTooLong(`${field}.message`, maxVolumeErrorBytes);
  const code = error?.errorCode;
  if (code !== undefined && code < 0)
    yield fieldInvalid(`${field}.errorCode`, code, inclusiveRangeMessage(0, maxInt32));
}
