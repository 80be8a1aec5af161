import { fieldInvalid, fieldNotSupported, fieldRequired } from '@wherry/apimachinery';
import { isTimeZone, parseCronSchedule } from '../../logic/upstream/cron.ts';
import type { CronJob, CronJobSpec } from '../../types/batch.ts';
import { validateNonNegative, validateRequiredEnum, type FieldErrors } from '../rules.ts';
import { validateJobSpec } from './job.ts';

/**
 * Maximum length of a CronJob's name. Job names have up to 63 characters, and the controller appends `-` and ten
 * digits.
 */
const maxCronJobNameLength = 52;

export function* validateCronJob({ metadata, spec }: CronJob): FieldErrors {
  yield* validateCronJobSpec(spec, undefined);
  if ((metadata.name ?? '').length > maxCronJobNameLength) {
    yield fieldInvalid('metadata.name', metadata.name, `must be no more than ${maxCronJobNameLength} characters`);
  }
}

export function* validateCronJobUpdate(next: CronJob, old: CronJob): FieldErrors {
  yield* validateCronJobSpec(next.spec, old.spec);
}

function* validateCronJobSpec(spec: CronJobSpec, old: CronJobSpec | undefined): FieldErrors {
  if (spec.schedule === '') yield fieldRequired('spec.schedule');
  else yield* validateSchedule(spec, old?.schedule.includes('TZ') ?? false);
  yield* validateNonNegative(spec.startingDeadlineSeconds, 'spec.startingDeadlineSeconds');
  if (old === undefined || old.timeZone !== spec.timeZone) yield* validateTimeZone(spec.timeZone, 'spec.timeZone');
  yield* validateRequiredEnum(spec.concurrencyPolicy, ['Allow', 'Forbid', 'Replace'], 'spec.concurrencyPolicy');
  yield* validateJobTemplate(spec);
  yield* validateNonNegative(spec.successfulJobsHistoryLimit, 'spec.successfulJobsHistoryLimit');
  yield* validateNonNegative(spec.failedJobsHistoryLimit, 'spec.failedJobsHistoryLimit');
}

function* validateSchedule({ schedule: text, timeZone: zone }: CronJobSpec, mayHaveZone: boolean): FieldErrors {
  const parsed = parseCronSchedule(text);
  if (typeof parsed === 'string') yield fieldInvalid('spec.schedule', text, parsed);
  if (!text.includes('TZ')) return;
  if (!mayHaveZone) {
    const detail = 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead';
    yield fieldInvalid('spec.schedule', text, detail);
  } else if (zone !== undefined) {
    yield fieldInvalid('spec.schedule', text, 'cannot use both timeZone field and TZ or CRON_TZ in schedule');
  }
}

function* validateTimeZone(name: string | undefined, field: string): FieldErrors {
  if (name === undefined) return;
  if (name === '') {
    yield fieldInvalid(field, name, 'timeZone must be nil or non-empty string');
    return;
  }
  for (const part of name.split('/')) {
    if (part !== '.' && part !== '..' && /^(?!-)[A-Za-z.\-_0-9+]{1,14}$/.test(part)) continue;
    yield fieldInvalid(field, name, `unknown time zone ${name}`);
    return;
  }
  if (name.toLowerCase() === 'local') {
    const detail = 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones';
    yield fieldInvalid(field, name, detail);
  }
  if (!isTimeZone(name)) yield fieldInvalid(field, name, `unknown time zone ${name}`);
}

function* validateJobTemplate({ jobTemplate: { spec } }: CronJobSpec): FieldErrors {
  const field = 'spec.jobTemplate.spec';
  yield* validateJobSpec(spec, field);
  if (spec.selector !== undefined) {
    yield fieldInvalid(`${field}.selector`, spec.selector, '`selector` will be auto-generated');
  }
  if (spec.manualSelector === true) yield fieldNotSupported(`${field}.manualSelector`, true, ['nil', 'false']);
}
