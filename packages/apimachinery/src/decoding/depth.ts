import { badRequest } from '../status.ts';

/**
 * Maximum nesting depth of JSON data from clients. Deeper data is rejected, because the functions that process it are
 * recursive and could exhaust the stack.
 */
export const maxJsonDepth = 1000;

/**
 * Rejects data beyond the maximum depth.
 * @throws StatusError 400
 */
export function checkDepth(value: unknown, limit = maxJsonDepth): void {
  if (exceedsDepth(value, limit)) throw badRequest('exceeded max depth');
}

export function exceedsDepth(value: unknown, limit = maxJsonDepth): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (limit <= 0) return true;
  if (Array.isArray(value)) return value.some((item) => exceedsDepth(item, limit - 1));
  for (const key in value) if (exceedsDepth(value[key as keyof object], limit - 1)) return true;
  return false;
}
