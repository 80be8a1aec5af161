import {
  fieldInvalid,
  fieldRequired,
  fieldTooMany,
  formatFieldErrors,
  isRfc3339Time,
  type FieldError,
} from '@wherry/apimachinery';
import { HttpError } from './http-error.ts';

/** Selects entries of the journal. Files have no filters. */
export interface LogFilters {
  sinceTime?: string;
  untilTime?: string;
  tailLines?: number;
  /** 0 is the current boot, -1 the one before. */
  boot?: number;
  pattern?: string;
}

/** A valid query has either one file or some services. */
export interface NodeLogQuery {
  readonly files: readonly string[];
  readonly services: readonly string[];
  readonly filters: LogFilters;
}

const maxServices = 4;
const maxServiceLength = 256;
const maxTailLines = 100_000;
const maxPatternLength = 4_096;

/**
 * Parses the parameters of /logs/. Returns undefined if they are no query.
 * @throws {HttpError} as in upstream: 400 for a value that cannot be parsed, and 406 for one that is not allowed
 */
export function parseNodeLogQuery(parameters: URLSearchParams): NodeLogQuery | undefined {
  const names = parameters.getAll('query').filter((name) => name.trim() !== '');
  const errors: FieldError[] = [];
  if (parameters.has('query') && names.length === 0)
    errors.push(fieldInvalid('query', parameters.getAll('query'), 'query cannot be empty'));
  const filters = parseFilters(parameters, errors);
  if (errors.length > 0) throw new HttpError(400, formatFieldErrors(errors));
  if (names.length === 0 && !hasFilters(filters)) return undefined;

  const isFile = (name: string): boolean => /[/\\]/.test(name);
  const query = { files: names.filter(isFile), services: names.filter((name) => !isFile(name)), filters };
  const refusals = [...validateNames(query), ...validateFilters(filters)];
  if (refusals.length > 0) throw new HttpError(406, formatFieldErrors(refusals));
  return query;
}

export function hasFilters(filters: LogFilters): boolean {
  return Object.keys(filters).length > 0;
}

function parseFilters(parameters: URLSearchParams, errors: FieldError[]): LogFilters {
  const filters: LogFilters = {};
  for (const name of ['sinceTime', 'untilTime'] as const) {
    const text = parameters.get(name);
    if (!text) continue;
    if (isRfc3339Time(text)) filters[name] = text;
    else errors.push(fieldInvalid(name, text, 'invalid time format'));
  }
  for (const name of ['boot', 'tailLines'] as const) {
    const text = parameters.get(name);
    if (!text) continue;
    if (/^[+-]?\d{1,15}$/.test(text)) filters[name] = Number(text);
    else errors.push(fieldInvalid(name, text, `strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`));
  }
  const pattern = parameters.get('pattern');
  if (pattern) filters.pattern = pattern;
  return filters;
}

function* validateNames({ files, services, filters }: NodeLogQuery): Generator<FieldError> {
  for (const service of services.slice(0, maxServices)) {
    if (service.length > maxServiceLength)
      yield fieldInvalid('query', service, `length must be less than ${maxServiceLength}`);
    else if (/[^\w.:@-]/.test(service)) yield fieldInvalid('query', service, 'input contains unsupported characters');
  }
  if (services.length > maxServices) yield fieldTooMany('query', services.length, maxServices);
  if (files.length + services.length === 0) yield fieldRequired('query', 'cannot be empty with options');
  if (files.length === 0) return;
  if (services.length > 0) yield fieldInvalid('query', [...files, ...services], 'cannot specify a file and service');
  else if (files.length > 1) yield fieldInvalid('query', files, 'cannot specify more than one file');
  else if (hasFilters(filters)) yield fieldInvalid('query', files, 'cannot specify file with options');
}

function* validateFilters({
  sinceTime,
  untilTime,
  boot = 0,
  tailLines = 0,
  pattern = '',
}: LogFilters): Generator<FieldError> {
  if (sinceTime && untilTime && Date.parse(sinceTime) > Date.parse(untilTime))
    yield fieldInvalid('untilTime', untilTime, 'must be after `sinceTime`');
  if (boot > 0) yield fieldInvalid('boot', boot, 'must be less than 1');
  if (tailLines < 0 || tailLines > maxTailLines)
    yield fieldInvalid('tailLines', tailLines, `must be between 0 and ${maxTailLines}, inclusive`);
  // journalctl checks the syntax.
  if (pattern.length > maxPatternLength || pattern.includes('\0'))
    yield fieldInvalid('pattern', pattern, `must have at most ${maxPatternLength} characters, and no null character`);
}
