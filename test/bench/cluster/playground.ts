import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { runProgram } from '@wherry/basics';
import { startBrowser } from '../../harness/open-page.ts';
import { servePlayground } from '../../harness/serve-playground.ts';
import { compareTurns, type Table } from '../report.ts';

const rounds = 5;
const inNode = `const { startCluster } = await import('@wherry/standalone');
await startCluster({ programs: true, nodes: 3 });
process.exit();`;
const timeWhenReady = `new Promise((resolve, reject) => setInterval(() => {
  const hasPrompt = document.querySelector('.xterm-rows')?.textContent.includes('$');
  if (hasPrompt && frames[0]?.document.querySelector('[data-node]')) resolve(performance.now());
  if (performance.now() > 120_000) reject(new Error('the playground did not start'));
}, 10))`;

/** Measures the time until the playground shows its prompt and its nodes, beside the same cluster in Node. */
export async function playground(): Promise<Table> {
  using server = await servePlayground();
  await using browser = await startBrowser();
  const first: number[] = [];
  const reloads: number[] = [];
  const references: number[] = [];
  const urls = new Set<string>();
  for (let round = 0; round < rounds; round++) {
    const startMs = performance.now();
    await runProgram(process.execPath, ['--input-type=module', '-e', inNode], { timeoutMs: 120_000 });
    references.push(performance.now() - startMs);
    await using page = await browser.newPage();
    page.on('request', (request) => {
      if (request.url().startsWith(server.url)) urls.add(request.url());
    });
    await page.goto(`${server.url}index.html#/picture`);
    first.push(await page.evaluate<number>(timeWhenReady));
    await page.reload();
    reloads.push(await page.evaluate<number>(timeWhenReady));
  }
  const sizes = [...urls].map((url) => gzipSync(readFileSync(url.replace(server.url, `${server.folder}/`))).length);
  return {
    header: [
      'The playground, until prompt and picture',
      'in Chromium',
      'its cluster alone, in Node from the sources',
      'ratio',
    ],
    rows: [
      [
        `First visit: ${(sizes.reduce((sum, size) => sum + size) / 1e6).toFixed(1)} MB with gzip`,
        ...compareTurns('ms', [first, references]),
      ],
      ['Reload', ...compareTurns('ms', [reloads, references])],
    ],
  };
}
