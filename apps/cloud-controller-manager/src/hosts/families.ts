import type { Service } from '@wherry/api';

/** Returns the IP families of a Service. The primary one is first. */
export function familiesOf({ spec: { ipFamilies = [] } }: Service): (4 | 6)[] {
  if (ipFamilies.length === 0) return [4];
  return ipFamilies.map((family) => (family === 'IPv6' ? 6 : 4));
}
