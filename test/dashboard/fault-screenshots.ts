import { join } from 'node:path';
import { faultViews, showView, sizes, startWithFaults } from './fault-views.ts';
import { show } from './play.ts';

/** Writes a picture of every view of a broken cluster, in three sizes. @param names the views; all if it is empty */
export async function shootFaults(folder: string, names: readonly string[]): Promise<void> {
  await using play = await startWithFaults();
  const { page } = play;
  const isWanted = (name: string): boolean => names.length === 0 || names.includes(name);
  const click = (name: string) => page.getByRole('button', { name }).click();
  const shoot = async (name: string, fullPage: boolean): Promise<void> => {
    for (const size of sizes) {
      await page.setViewportSize(size);
      await page.evaluate(
        'scrollTo(0, 0); new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))',
      );
      const path = join(folder, `${name}-${size.width}.png`);
      await page.screenshot({ path, animations: 'disabled', fullPage: fullPage && size.width < 500 });
      console.log(path);
    }
    await page.setViewportSize(sizes[0]);
  };
  for (const view of faultViews.filter(({ name }) => isWanted(name))) {
    await showView(page, view);
    await shoot(view.name, view.path.startsWith('/picture'));
  }
  if (isWanted('tour-step')) {
    await show(page, '/tour');
    await click('Start the tour');
    await page.getByText('Step 1 of').waitFor();
    await shoot('tour-step', true);
  }
  if (isWanted('exercise')) {
    await show(page, '/exercises');
    for (const name of ['A pod waits for its disk', 'Give me a hint', 'Another hint', 'Show the solution'])
      await click(name);
    await page.getByText('Not yet.').waitFor();
    await shoot('exercise', true);
  }
}
