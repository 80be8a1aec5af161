/** Maximum size of all objects that one reconcile creates from a template, as JSON. */
const maxBurstBytes = 8 * 2 ** 20;

/**
 * Returns how many of `wanted` copies of a template one reconcile may create. A plan holds all of them in memory. The
 * creations cause the next reconcile, which continues.
 */
export function limitBurst(wanted: number, template: object): number {
  if (wanted <= 1) return wanted;
  return Math.max(1, Math.min(wanted, Math.floor(maxBurstBytes / JSON.stringify(template).length)));
}
