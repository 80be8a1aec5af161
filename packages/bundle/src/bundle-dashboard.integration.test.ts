import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { bundleDashboard } from './bundle-dashboard.ts';

const maxFirstBytes = 60_000;

test('the first load of the dashboard is small, because large libraries come with their views', {
  timeout: 120_000,
}, async () => {
  const { files, metafile } = await bundleDashboard();
  const sizes = new Map(Object.entries(files).map(([path, text]) => [path, Buffer.from(text, 'base64').length]));
  // The browser loads the main module with all that it imports, and nothing else, before it shows something.
  const needed = new Set(['page/main.js']);
  const outputs = new Map(
    Object.entries(metafile.outputs).map(([path, output]) => [path.replace(/^.*page\//, 'page/'), output]),
  );
  for (const path of needed)
    for (const { path: imported, kind } of outputs.get(path)?.imports ?? [])
      if (kind === 'import-statement') needed.add(imported.replace(/^.*page\//, 'page/'));
  const first = [...needed].reduce((sum, path) => sum + (sizes.get(`/${path}`) ?? Number.NaN), 0);
  const total = [...sizes.values()].reduce((sum, size) => sum + size);
  console.log(`The compressed dashboard has ${total} bytes, and its first load ${first}.`);
  expect(first).toBeLessThan(maxFirstBytes);
});

test('the bundle contains the style sheets of libraries, and loads nothing from elsewhere', async () => {
  const { files } = await bundleDashboard();
  const style = gunzipSync(Buffer.from(files['/page/style.css'] as string, 'base64')).toString();
  expect(style).toContain('.xterm');
  expect(style).not.toMatch(/@import|url\(["']?(https?:)?\/\//);
});

test('the bundle contains the lessons, and the sources to which the page links', async () => {
  const { files } = await bundleDashboard();
  expect(Object.keys(files)).toEqual(
    expect.arrayContaining([
      '/page/lessons/content/index.yaml',
      '/page/lessons/content/exercises/crash.md',
      '/sources/apps/scheduler',
      '/sources/apps/apiserver/src/writes/create.ts',
    ]),
  );
});
