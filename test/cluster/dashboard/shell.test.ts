import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { type KubeletFixture, startWithKubelet } from './test-kubelet.ts';

let dashboard: KubeletFixture;
beforeAll(async () => {
  dashboard = await startWithKubelet('app');
});
afterAll(() => dashboard[Symbol.asyncDispose]());

test('a shell runs commands, ends, and starts again with Enter', async () => {
  const { page, errors } = await dashboard.open('shell');
  const screen = page.locator('.xterm-rows');
  await screen.getByText(/[#$]/).first().waitFor();
  await page.keyboard.type('echo result $((6*7))\n');
  await screen.getByText('result 42').waitFor();

  // A program in the container cannot change the title of the page or add links to it.
  const title = await page.title();
  await page.keyboard.type(
    String.raw`printf '\033]0;fake\007\033]8;;http://192.0.2.9/\033\\hidden''link\033]8;;\033\\\n'`,
  );
  await page.keyboard.press('Enter');
  await screen.getByText('hiddenlink').waitFor();
  expect(await page.title()).toBe(title);
  await screen.getByText('hiddenlink').hover({ force: true });
  expect(await page.locator('.xterm-cursor-pointer').count()).toBe(0);

  await page.keyboard.type('exit 3\n');
  await page.getByText('The shell has ended with exit code 3.').waitFor();
  await page.keyboard.press('Enter');
  await page.getByText('The shell has ended').waitFor({ state: 'detached' });
  await page.keyboard.type('echo again $((1+1))\n');
  await screen.getByText('again 2').waitFor();
  expect(errors).toEqual([]);
});

test('text has the colours that a program chooses', async () => {
  const { page, errors } = await dashboard.open('shell');
  const screen = page.locator('.xterm-rows');
  await screen.getByText(/[#$]/).first().waitFor();
  // Each part is typed separately, so that only the output has the whole word.
  await page.keyboard.type(String.raw`printf '\033[38;2;10;20;120mdeep%s\033[0m\n' blue`);
  await page.keyboard.press('Enter');
  const text = screen.getByText('deepblue', { exact: true });
  // A browser converts the colours that it has applied, and leaves those unchanged that its policy blocks.
  expect(await text.getAttribute('style')).toContain('rgb(10, 20, 120)');
  expect(errors).toEqual([]);
});

test('the shell ends with its page', async () => {
  const { page } = await dashboard.open('shell');
  const { kubelet } = dashboard;
  await page.locator('.xterm-rows').getByText(/[#$]/).first().waitFor();
  const before = kubelet.shells;
  await page.close();
  await eventually(() => expect(kubelet.shells).toBe(before - 1));
});

test('a shell that the image does not have is explained', async () => {
  const { page } = await dashboard.open('shell');
  await page.getByLabel('Shell', { exact: true }).selectOption('bash');
  await page.getByText('This container does not have that shell.').waitFor();
  await page.getByText('kubectl debug -it app -n default --image=busybox --target=main').waitFor();
});
