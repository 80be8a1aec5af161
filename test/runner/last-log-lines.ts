import { afterAll, afterEach } from 'vitest';
import { run } from '../harness/run.ts';

// vitest runs this file before each file of a suite. Only in a sandbox are all logs those of the tests.
const script = `find /var/log /var/lib /srv /tmp /var/tmp -name overlay2 -prune -o -name pods -prune -o \\
  -type f -size +0 -name '[a-z]*.log' ! -name '*-json.log' -printf '%T@ %p\\n' |
  sort -n | tail -n 16 | cut -d ' ' -f 2- | xargs -r -d '\\n' tail -v -n 10 | cut -c -400`;
let isPrinted = false;

async function printAfterFailure(state: string | undefined): Promise<void> {
  if (state !== 'fail' || isPrinted || process.env['WHERRY_SANDBOX'] !== '1') return;
  isPrinted = true;
  console.error(`The last lines of the newest logs:\n${(await run('sh', ['-c', script])).stdout}`);
}

afterEach(({ task }) => printAfterFailure(task.result?.state));
// oxlint-disable-next-line no-empty-pattern -- vitest requires a pattern as the first parameter
afterAll(({}, file) =>
  printAfterFailure(file.tasks.some(({ result }) => result?.state === 'fail') ? 'fail' : file.result?.state),
);
