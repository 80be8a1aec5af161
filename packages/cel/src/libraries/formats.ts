import {
  isDns1035Label,
  isDns1123Label,
  isDns1123Subdomain,
  isLabelValue,
  isQualifiedName,
} from '@wherry/apimachinery';
import type { Environment } from '../language/environment.ts';
import { Optional } from '../language/values.ts';

type Check = (text: string) => string[];

/** Converts a check for names to a check for prefixes of names. Unlike a name, a prefix may end with a dash. */
const asPrefix =
  (check: Check): Check =>
  (text) =>
    check(text.length > 1 && text.endsWith('-') ? `${text.slice(0, -1)}a` : text);

const fails =
  (why: string, isValid: (text: string) => boolean): Check =>
  (text) =>
    isValid(text) ? [] : [why];

const checks: Readonly<Record<string, Check>> = {
  dns1123Label: isDns1123Label,
  dns1123Subdomain: isDns1123Subdomain,
  dns1035Label: isDns1035Label,
  qualifiedName: isQualifiedName,
  dns1123LabelPrefix: asPrefix(isDns1123Label),
  dns1123SubdomainPrefix: asPrefix(isDns1123Subdomain),
  dns1035LabelPrefix: asPrefix(isDns1035Label),
  labelValue: isLabelValue,
  uri: fails('invalid URI for request', (text) => URL.canParse(text)),
  uuid: fails('does not match the UUID format', (text) =>
    /^[0-9a-f]{8}-?(?:[0-9a-f]{4}-?){3}[0-9a-f]{12}$/i.test(text),
  ),
  byte: fails('invalid base64', (text) =>
    /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text),
  ),
  date: fails('invalid date', (text) => /^\d{4}-\d\d-\d\d$/.test(text) && isTime(`${text}T00:00:00Z`)),
  datetime: fails(
    'invalid datetime',
    (text) => /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/i.test(text) && isTime(text),
  ),
};

/**
 * Whether a text is a valid time. The constructor of Date alone would accept days that do not exist, such as February
 * 30.
 */
function isTime(text: string): boolean {
  const day = new Date(`${text.slice(0, 10)}T00:00:00Z`);
  return (
    !Number.isNaN(Date.parse(text)) && !Number.isNaN(day.getTime()) && day.toISOString().startsWith(text.slice(0, 10))
  );
}

class Format {
  readonly check: Check;
  constructor(check: Check) {
    this.check = check;
  }

  equals({ check }: Format): boolean {
    return check === this.check;
  }
}

/** Declares the functions of the library `format`: named formats that strings can be checked against. */
export function registerFormats(environment: Environment): void {
  environment
    .type('kubernetes.NamedFormat', Format)
    .function('format.named(string): optional(kubernetes.NamedFormat)', (name: string) =>
      Object.hasOwn(checks, name) ? Optional.of(new Format(checks[name]!)) : Optional.none,
    )
    .function('kubernetes.NamedFormat.validate(string): optional(list(string))', (format: Format, text: string) => {
      const problems = format.check(text);
      return problems.length === 0 ? Optional.none : Optional.of(problems);
    });
  for (const [name, check] of Object.entries(checks)) {
    const format = new Format(check);
    environment.function(`format.${name}(): kubernetes.NamedFormat`, () => format);
  }
}
