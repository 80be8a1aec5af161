/** Returns a copy of a configuration without undefined fields and empty sections. */
export function removeEmptyFields<T>(value: T): T {
  if (Array.isArray(value)) return value.map(removeEmptyFields) as T;
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => [key, removeEmptyFields(item) as unknown] as const);
  return Object.fromEntries(entries.filter(([, item]) => !isEmpty(item))) as T;
}

function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}
