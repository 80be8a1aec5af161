import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { UdpFlowCleaner } from './conntrack.ts';

const flow =
  'udp 17 29 src=10.244.0.9 dst=10.96.0.10 sport=4 dport=53 src=10.244.0.5 dst=10.244.0.9 sport=53 dport=4 use=1';

test('flows of a deleted Service are ended, and flows are listed only after a change', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'conntrack-'));
  const [program, calls] = [join(dir, 'program'), join(dir, 'calls')];
  await writeFile(program, `#!/bin/sh\necho "$@" >> ${calls}\n[ $2 = -L ] && echo '${flow}' || true\n`);
  await chmod(program, 0o755);
  const cleaner = new UdpFlowCleaner([program], () => []);
  const target = { addresses: ['10.96.0.10'], port: 53, endpoints: ['10.244.0.5:53'] };
  expect(await cleaner.clean([target])).toBe(0);
  expect(await cleaner.clean([target])).toBe(0);
  expect(await cleaner.clean([])).toBe(1);
  expect(await cleaner.clean([])).toBe(0);
  const list = 'conntrack -L -p udp -f ipv4\n';
  const end =
    'conntrack -D -p udp --orig-dst 10.96.0.10 --orig-port-dst 53 --reply-src 10.244.0.5 --reply-port-src 53\n';
  expect(await readFile(calls, 'utf8')).toBe(list + list + end);
  await rm(dir, { recursive: true });
});
