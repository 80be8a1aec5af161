import type { Environment } from '../language/environment.ts';

const pattern =
  /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(?:-((?:0|[1-9]\d*|\d*[A-Za-z-][\dA-Za-z-]*)(?:\.(?:0|[1-9]\d*|\d*[A-Za-z-][\dA-Za-z-]*))*))?(?:\+[\dA-Za-z-]+(?:\.[\dA-Za-z-]+)*)?$/;

/** Longer texts are not versions. Their numbers would take long to parse and to compare. */
const maxLength = 1024;

export class SemanticVersion {
  readonly numbers: readonly bigint[];
  readonly suffix: readonly string[];

  /** @throws Error if the text is no semantic version */
  constructor(text: string) {
    const found = text.length > maxLength ? null : pattern.exec(text);
    if (found === null) throw new Error(`invalid semantic version ${JSON.stringify(text)}`);
    this.numbers = found.slice(1, 4).map(BigInt);
    this.suffix = found[4] === undefined ? [] : found[4].split('.');
  }

  equals(other: SemanticVersion): boolean {
    return this.compare(other) === 0;
  }

  compare(other: SemanticVersion): number {
    for (const [i, number] of this.numbers.entries())
      if (number !== other.numbers[i]) return number < other.numbers[i]! ? -1 : 1;
    // A version with a suffix, such as 1.0.0-rc.1, comes before the one without it.
    if (this.suffix.length === 0 || other.suffix.length === 0)
      return Math.sign(other.suffix.length - this.suffix.length);
    for (const [i, part] of this.suffix.entries()) {
      const order = comparePart(part, other.suffix[i]);
      if (order !== 0) return order;
    }
    return this.suffix.length < other.suffix.length ? -1 : 0;
  }
}

/**
 * Compares two identifiers of pre-release versions, such as `alpha` and `1` in `1.0.0-alpha.1`. Numbers come before
 * words, and a missing identifier comes first.
 */
function comparePart(a: string, b: string | undefined): number {
  if (b === undefined) return 1;
  const isNumber = /^\d+$/.test(a);
  const otherIsNumber = /^\d+$/.test(b);
  if (isNumber !== otherIsNumber) return isNumber ? -1 : 1;
  const [left, right] = isNumber ? [BigInt(a), BigInt(b)] : [a, b];
  if (left < right) return -1;
  return left > right ? 1 : 0;
}

/** Normalizes a version that has a leading `v`, leading zeros, or no minor or patch version. */
function normalized(text: string): string {
  const [, numbers = '', rest = ''] = /^v?([\d.]*)(.*)$/s.exec(text) ?? [];
  const parts = numbers.split('.').map((part) => part.replace(/^0+(?=\d)/, ''));
  while (parts.length < 3) parts.push('0');
  return parts.join('.') + rest;
}

function isVersion(text: string): boolean {
  return text.length <= maxLength && pattern.test(text);
}

/** Declares the functions for semantic versions. */
export function registerVersions(environment: Environment): void {
  environment
    .type('kubernetes.Semver', SemanticVersion)
    .function('semver(string): kubernetes.Semver', (text: string) => new SemanticVersion(text))
    .function(
      'semver(string, bool): kubernetes.Semver',
      (text: string, normalize: boolean) => new SemanticVersion(normalize ? normalized(text) : text),
    )
    .function('isSemver(string): bool', isVersion)
    .function('isSemver(string, bool): bool', (text: string, normalize: boolean) =>
      isVersion(normalize ? normalized(text) : text),
    )
    .function(
      'kubernetes.Semver.isLessThan(kubernetes.Semver): bool',
      (a: SemanticVersion, b: SemanticVersion) => a.compare(b) < 0,
    )
    .function(
      'kubernetes.Semver.isGreaterThan(kubernetes.Semver): bool',
      (a: SemanticVersion, b: SemanticVersion) => a.compare(b) > 0,
    )
    .function('kubernetes.Semver.compareTo(kubernetes.Semver): int', (a: SemanticVersion, b: SemanticVersion) =>
      BigInt(a.compare(b)),
    );
  for (const [i, name] of ['major', 'minor', 'patch'].entries())
    environment.function(`kubernetes.Semver.${name}(): int`, (version: SemanticVersion) => version.numbers[i]!);
}
