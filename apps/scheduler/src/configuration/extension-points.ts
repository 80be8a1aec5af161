import type { Plugin } from '@wherry/scheduling';
import { extensionPoints, type ExtensionPoint } from './schema.ts';

/** Returns the extension points that a plugin implements. */
export function extensionPointsOf(plugin: Plugin): ReadonlySet<ExtensionPoint> {
  return new Set(extensionPoints.filter((point) => plugin[point === 'queueSort' ? 'compare' : point] !== undefined));
}
