import 'reflect-metadata';
import * as x509 from '@peculiar/x509';

// These functions are not in certificate.ts, because the npm package would then need the types of the library.

export function distinguishedName(commonName: string, organizations: readonly string[] = []): x509.Name {
  return nameOf([...organizations.map((name) => ['O', name] as const), ['CN', commonName]]);
}

/** Each value gets an explicit type. In a plain string, the library interprets quotes, backslashes and a leading #. */
export function nameOf(attributes: readonly (readonly [type: string, value: string])[]): x509.Name {
  const typed = (text: string) =>
    x509.Name.isPrintableString(text) ? { printableString: text } : { utf8String: text };
  return new x509.Name(attributes.map(([type, value]) => ({ [type]: [typed(value)] })));
}
