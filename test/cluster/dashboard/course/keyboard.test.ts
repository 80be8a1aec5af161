import type { Frame, Locator } from 'playwright-core';
import { expect, test } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { findSeriousViolations } from '../axe.ts';
import { openTab, type Tab } from '../playground/tab.ts';
import { type Learner, lessonTitles, takeLesson } from './course.ts';

const maxTabs = 150;

test('a learner takes the whole course with the keyboard', async () => {
  const tab = await openTab('');
  const learner = new KeyboardLearner(tab);
  await learner.press(tab.page.getByRole('button', { name: 'Take a lesson' }));
  const view = await tab.dashboard();
  await learner.press(view.getByRole('button', { name: lessonTitles[0]! }));
  for (const title of lessonTitles) {
    await takeLesson(view, title, learner);
    expect(await findSeriousViolations(tab.page), title).toEqual([]);
    expect(tab.problems, title).toEqual([]);
    await learner.press(view.getByRole('button', { name: title === lessonTitles.at(-1) ? 'Clean up' : 'Next lesson' }));
  }
  for (const name of lessonTitles) await view.getByRole('button', { name }).getByText('Solved').waitFor();
});

/** Uses the playground without a mouse, and without a script that moves the focus. */
class KeyboardLearner implements Learner {
  readonly #tab: Tab;

  constructor(tab: Tab) {
    this.#tab = tab;
  }

  async press(target: Locator): Promise<void> {
    const { keyboard } = this.#tab.page;
    for (let presses = 0; presses < maxTabs; presses++) {
      const key = await findNextKey(target);
      await keyboard.press(key);
      if (key === 'Enter') return;
    }
    throw new Error(`the key Tab does not reach ${String(target)}`);
  }

  async run(command: string, block: Locator): Promise<string> {
    const tab = this.#tab;
    const { keyboard } = tab.page;
    await this.press(block.getByRole('button', { name: 'Run' }));
    await tab.page.locator('.xterm textarea:focus').waitFor({ state: 'attached' });
    // The shell reads this line when the command has ended.
    await keyboard.type('echo code=$?\n');
    await tab.shows(/^code=\d/m);
    const screen = await tab.screen();
    await keyboard.type('clear\n');
    await tab.shows(/^~ \$$/);
    await keyboard.press('Shift+Escape');
    expect(screen, command).toMatch(/^code=0$/m);
    // The terminal wraps long lines in the middle of words.
    return screen.replaceAll('\n', '');
  }

  async afterCommands(stepTitle: string): Promise<void> {
    if (stepTitle === 'Let a container crash') await this.#readSource(await this.#tab.dashboard());
    if (stepTitle === 'Cut the power') await this.#skipMinute();
  }

  async #readSource(view: Frame): Promise<void> {
    await this.press(view.getByRole('link', { name: 'plan.ts' }));
    const dialog = view.getByRole('dialog');
    await dialog.getByText('export function planPod(').waitFor();
    expect(await findSeriousViolations(this.#tab.page)).toEqual([]);
    await this.press(dialog.getByRole('button', { name: 'Close' }).last());
    await dialog.waitFor({ state: 'detached' });
  }

  async #skipMinute(): Promise<void> {
    const { page } = this.#tab;
    await this.press(page.getByRole('button', { name: 'Clock' }));
    await page.getByRole('menuitem', { name: 'Skip 1 minute' }).and(page.locator(':focus')).waitFor();
    await page.keyboard.press('Enter');
    await eventually('the clock has moved', () => page.getByRole('button', { name: 'Clock +' }).isVisible());
  }
}

/** Returns the key that brings the focus nearer to an element, or Enter if the element has the focus. */
function findNextKey(target: Locator): Promise<string> {
  return target.evaluate((element) => {
    const { activeElement, body, defaultView } = element.ownerDocument;
    const outerFocus = defaultView.top.document.activeElement;
    if (outerFocus.matches('.xterm textarea')) return 'Shift+Escape';
    const isOutside = defaultView.frameElement !== null && outerFocus !== defaultView.frameElement;
    const [from, to] = isOutside ? [outerFocus, defaultView.frameElement] : [activeElement ?? body, element];
    if (from === to) return 'Enter';
    return from.compareDocumentPosition(to) & from.DOCUMENT_POSITION_FOLLOWING ? 'Tab' : 'Shift+Tab';
  });
}
