import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';

const script = fileURLToPath(import.meta.resolve('axe-core/axe.min.js'));

/**
 * Returns the serious and critical violations that axe-core finds in a page and its frames, one line for each element.
 *
 * @example
 * expect(await findSeriousViolations(page)).toEqual([]);
 */
export async function findSeriousViolations(page: Page): Promise<string[]> {
  const source = await readFile(script, 'utf8');
  const found: string[] = [];
  for (const frame of page.frames()) {
    // The content security policy would reject a script element.
    await frame.evaluate(`${source}; undefined`);
    found.push(...(await frame.evaluate<string[]>(listViolations)));
  }
  return found;
}

const listViolations = `(async () => {
  // Colours between two states last only a moment.
  for (const animation of document.getAnimations()) {
    if (animation.effect.getComputedTiming().endTime < Infinity) animation.finish();
  }
  const { violations } = await axe.run(document, { iframes: false, preload: false, resultTypes: ['violations'] });
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary }) => id + ' at ' + target + ': ' + failureSummary));
})()`;
