import { firefox, type Browser, type BrowserContext, type Frame, type Page } from 'playwright-core';
import { afterAll, expect, onTestFinished } from 'vitest';
import { startBrowser } from '../../../harness/open-page.ts';
import { eventually, waitMs } from '../../../harness/wait.ts';

export const isFirefox: boolean = process.env['WHERRY_BROWSER'] === 'firefox';
export const url: string = process.env['WHERRY_PLAYGROUND']!;

let browser: Browser | undefined;
afterAll(() => browser?.close());

/** Starts the Firefox of the system. Playwright 1.65 and later send a command that Firefox ESR 153 does not know. */
export function startFirefox(firefoxUserPrefs = {}): Promise<Browser> {
  return firefox.launch({ channel: 'moz-firefox', executablePath: '/usr/bin/firefox', firefoxUserPrefs });
}

/** Opens the playground in a new profile. */
export async function openTab(fragment = '#/'): Promise<Tab> {
  browser ??= await (isFirefox ? startFirefox() : startBrowser());
  const context = await browser.newContext({ viewport: { width: 1440, height: 850 } });
  onTestFinished(() => context.close());
  return Tab.open(context, fragment);
}

/** A tab with the playground. Its test fails after an error in the console, or a request outside its folder. */
export class Tab {
  readonly page: Page;
  readonly problems: string[] = [];
  #commands = 0;

  static async open(context: BrowserContext, fragment = '#/'): Promise<Tab> {
    const tab = new Tab(await context.newPage());
    await tab.page.goto(url + fragment);
    return tab;
  }

  private constructor(page: Page) {
    this.page = page;
    page.setDefaultTimeout(waitMs);
    page.on('pageerror', (error) => this.problems.push(error.stack || error.message));
    page.on('console', (message) => {
      if (message.type() === 'error') this.problems.push(message.text());
    });
    page.on('request', (sent) => {
      const isOwn = [url, 'blob:', 'data:'].some((own) => sent.url().startsWith(own));
      if (!isOwn) this.problems.push(sent.url());
    });
    onTestFinished(() => expect(this.problems).toEqual([]));
  }

  dashboard(): Promise<Frame> {
    return eventually('the dashboard', () => this.page.frame({ url: /dashboard\.html/ }) ?? false);
  }

  async show(view: string): Promise<Frame> {
    await this.page.evaluate(`location.hash = ${JSON.stringify(view)}`);
    return this.dashboard();
  }

  /** Returns the visible rows of the terminal. */
  async screen(): Promise<string> {
    const rows = await this.page.locator('.xterm-rows > div').allTextContents();
    return rows
      .map((row) => row.replaceAll('\u00a0', ' ').trimEnd())
      .join('\n')
      .trimEnd();
  }

  async shows(expected: string | RegExp): Promise<void> {
    await eventually(async () => expect(await this.screen()).toMatch(expected));
  }

  async paste(text: string): Promise<void> {
    await this.page.getByLabel('Terminal input').evaluate((input, pasted) => {
      input.dispatchEvent(Object.assign(new Event('paste'), { clipboardData: { getData: () => pasted } }));
    }, text);
  }

  async press(key: string): Promise<void> {
    await this.page.getByLabel('Terminal input').press(key);
  }

  /** Pastes a script that must succeed. @returns the visible end of its output */
  readonly run = async (script: string): Promise<string> => {
    const mark = `end ${++this.#commands}:`;
    await this.paste(`{ clear; ${script}\n}; printf '\\n${mark}%s\\n' $?\n`);
    await this.shows(new RegExp(`^${mark}\\d`, 'm'));
    const [output = '', rest] = (await this.screen()).split(mark);
    expect(rest, output).toMatch(/^0/);
    return output.trim();
  };

  /** Repeats a script until it prints the text. */
  readonly sees = async (script: string, expected: string | RegExp): Promise<void> => {
    await eventually(async () => expect(await this.run(script)).toMatch(expected));
  };

  async click(name: string | RegExp): Promise<void> {
    await this.page.getByRole('button', { name }).click();
  }

  async choose(menu: string, name: string): Promise<void> {
    await this.click(menu);
    await this.page.getByRole('menuitem', { name, exact: true }).click();
    await this.page.getByText(/^(One moment|The clock is moving)$/).waitFor({ state: 'hidden' });
  }

  /** Resets the cluster, and opens the terminal of the new one. */
  async reset(): Promise<void> {
    await this.choose('More', 'Reset the cluster');
    await this.click(/^Reset$/);
    await this.click('Open the terminal');
    expect(await this.run('ls; kubectl get deployments,pods,secrets')).toMatch(/^No resources found/);
  }
}
