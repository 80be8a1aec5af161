import { cidrContains, hostOfUrl, parseCidr, parseIp } from '@wherry/basics';
import type { Name, ParsedCertificate } from './parse.ts';

/** Comparing takes time for each pair of a name and a constraint, and the server chooses both. */
const maxComparisons = 10_000;

/** Returns Go's message if a certificate is not valid for a host. The common name does not count. */
export function hostProblem({ names, native }: ParsedCertificate, host: string): string | undefined {
  const isAddress = parseIp(host) !== undefined;
  const valid = names.filter(({ type }) => type === (isAddress ? 'IP address' : 'DNS name')).map(({ value }) => value);
  const name = host.toLowerCase().replace(/\.$/, '');
  const patterns = [name, wildcardOf(name)];
  if (isAddress ? native.checkIP(host) : valid.some((one) => patterns.includes(one.toLowerCase()))) return undefined;
  if (valid.length > 0) return `certificate is valid for ${valid.slice(0, 100).join(', ')}, not ${host}`;
  if (isAddress) return `cannot validate certificate for ${host} because it doesn't contain any IP SANs`;
  return native.checkHost(host)
    ? 'certificate relies on legacy Common Name field, use SANs instead'
    : `certificate is not valid for any names, but wanted to match ${host}`;
}

/** Returns Go's message if the name constraints of an authority forbid one of the names. */
export function constraintProblem(authority: ParsedCertificate, names: readonly Name[]): string | undefined {
  const count = authority.permittedNames.length + authority.excludedNames.length;
  if (count === 0) return undefined;
  if (count * names.length > maxComparisons) return 'too many name constraints to check';
  for (const name of names) {
    const shown = `${name.type} ${JSON.stringify(name.value)}`;
    if (domainOf(name) === '') return `${shown} cannot be matched against constraints`;
    const permitted = authority.permittedNames.filter(({ type }) => type === name.type);
    if (permitted.length > 0 && !permitted.some(({ value }) => isWithin(name, value)))
      return `${shown} is not permitted by any constraint`;
    const excluded = authority.excludedNames.find(
      ({ type, value }) => type === name.type && (isWithin(name, value) || domainOf(name) === wildcardOf(value)),
    );
    if (excluded !== undefined) return `${shown} is excluded by constraint ${JSON.stringify(excluded.value)}`;
  }
  return undefined;
}

function isWithin(name: Name, constraint: string): boolean {
  if (name.type === 'IP address') {
    const [range, address] = [parseCidr(constraint), parseIp(name.value)];
    return range !== undefined && address !== undefined && cidrContains(range, address);
  }
  if (constraint.includes('@')) return name.value === constraint;
  const [domain, suffix] = [domainOf(name), constraint.toLowerCase()];
  return suffix === '' || domain === suffix || domain.endsWith(suffix.startsWith('.') ? suffix : `.${suffix}`);
}

function domainOf({ type, value }: Name): string {
  if (type !== 'URI') return (type === 'email address' ? value.slice(value.lastIndexOf('@') + 1) : value).toLowerCase();
  const host = URL.canParse(value) ? hostOfUrl(new URL(value)) : '';
  return parseIp(host) === undefined ? host.toLowerCase() : '';
}

const wildcardOf = (domain: string): string => domain.toLowerCase().replace(/^[^.]*\./, '*.');
