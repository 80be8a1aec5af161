import type { Locator, Page } from 'playwright-core';

/** Opens a page of the manual, and waits until its scripts have taken over. */
export async function visit(page: Page, url: string): Promise<void> {
  await page.goto(url);
  await page.waitForFunction('document.getElementById("app").__vue_app__ !== undefined');
}

/** Opens the search and types a query. @returns the links of the results, best first */
export async function search(page: Page, query: string): Promise<Locator> {
  await page.getByRole('button', { name: 'Search' }).click();
  await page.locator('#localsearch-input').fill(query);
  await page.locator('#localsearch-list[aria-busy=false]').waitFor();
  return page.locator('a.result');
}
