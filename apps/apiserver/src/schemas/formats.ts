import { bitsOf, parseIp } from '@wherry/basics';
import type { JSONSchemaProps } from '@wherry/api';
import { getOwn, isDns1123Label, isDns1123Subdomain } from '@wherry/apimachinery';

type Test = (text: string) => boolean;

const matches =
  (pattern: RegExp): Test =>
  (text) =>
    pattern.test(text);
const uuid = (version: string): Test =>
  matches(new RegExp(`^[0-9a-f]{8}-?[0-9a-f]{4}-?${version}[0-9a-f]{3}-?[0-9a-f]{4}-?[0-9a-f]{12}$`, 'i'));
const goDuration = /^[+-]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+$|^[+-]?0$/;
const durationUnits = new Set('ns us µs ms s m h hr d w wk'.split(' '));
const durationWords = /^(?:nano|micro|milli|sec|min|hour|day|week)/;

/**
 * The formats of strings that upstream checks, without the dashes in their names. The regular expressions avoid long
 * backtracking.
 */
const stringFormats: Readonly<Record<string, Test>> = {
  bsonobjectid: matches(/^[0-9a-f]{24}$/i),
  uri: (text) => isAbsoluteUri(text),
  email: matches(/^[^\s@]{1,64}@[^\s@]{1,255}$/),
  hostname: (text) => isDns1123Subdomain(text.toLowerCase()).length === 0,
  ipv4: (text) => parseIp(text)?.family === 4,
  ipv6: (text) => parseIp(text)?.family === 6,
  cidr: isCidr,
  mac: matches(
    /^(?:[0-9a-f]{2}[:-]){5}(?:[0-9a-f]{2}|(?:[0-9a-f]{2}[:-]){2}[0-9a-f]{2})$|^(?:[0-9a-f]{4}\.){2,3}[0-9a-f]{4}$/i,
  ),
  uuid: uuid('[0-9a-f]'),
  uuid3: uuid('3'),
  uuid4: uuid('4'),
  uuid5: uuid('5'),
  isbn: matches(/^(?:97[89][- ]?)?(?:\d[- ]?){9}[\dX]$/),
  isbn10: matches(/^(?:\d[- ]?){9}[\dX]$/),
  isbn13: matches(/^(?:\d[- ]?){12}\d$/),
  creditcard: matches(/^(?:\d[- ]?){12,18}\d$/),
  ssn: matches(/^\d{3}[- ]?\d{2}[- ]?\d{4}$/),
  hexcolor: matches(/^#?(?:[0-9a-f]{3}|[0-9a-f]{6})$/i),
  rgbcolor: matches(/^rgb\(\s*\d{1,3}\s*,\s*\d{1,3}\s*,\s*\d{1,3}\s*\)$/),
  byte: (text) => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text),
  password: () => true,
  date: (text) => /^\d{4}-\d{2}-\d{2}$/.test(text) && !Number.isNaN(Date.parse(text)),
  duration: isDuration,
  datetime: (text) =>
    /^\d{4}-\d{2}-\d{2}[Tt ]\d{2}:\d{2}(?::\d{2}(?:\.\d+)?)?(?:[Zz]|[+-]\d{2}:?\d{2})?$/.test(text) &&
    !Number.isNaN(Date.parse(text.replace(' ', 'T'))),
  k8sshortname: (text) => isDns1123Label(text).length === 0,
  k8slongname: (text) => isDns1123Subdomain(text).length === 0,
};

const numericFormats: Readonly<Record<string, readonly string[]>> = {
  integer: ['int32', 'int64'],
  number: ['float', 'double'],
};

/** Returns the test for the texts of a schema; undefined if it has no format or one that upstream ignores. */
export function stringFormat({ type = 'string', format = '' }: JSONSchemaProps): Test | undefined {
  return type === 'string' ? getOwn(stringFormats, format.replaceAll('-', '')) : undefined;
}

/** Whether upstream ignores the format of a schema, and warns about it. */
export function isUnrecognizedFormat(props: JSONSchemaProps): boolean {
  const { type = 'string', format = '' } = props;
  if (format === '') return false;
  return stringFormat(props) === undefined && getOwn(numericFormats, type)?.includes(format) !== true;
}

/**
 * Whether a text is a duration. As in upstream, it only has to contain a number with a unit, such as `about 5 minutes`.
 */
function isDuration(text: string): boolean {
  if (goDuration.test(text)) return true;
  for (const [, unit = ''] of text.toLowerCase().matchAll(/\d\s*([a-zµ]+)/g))
    if (durationUnits.has(unit) || durationWords.test(unit)) return true;
  return false;
}

function isAbsoluteUri(text: string): boolean {
  return URL.canParse(text) || /^\/[^\s]*$/.test(text);
}

/** Unlike the ranges in built-in kinds, the prefix length may have leading zeros. */
function isCidr(text: string): boolean {
  const slash = text.lastIndexOf('/');
  const ip = slash < 0 ? undefined : parseIp(text.slice(0, slash));
  const bits = text.slice(slash + 1);
  return ip !== undefined && /^\d{1,3}$/.test(bits) && Number(bits) <= bitsOf(ip);
}
