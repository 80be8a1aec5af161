import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { checkResolver } from './check-resolver.ts';

const [nameError, refused] = [3, 5];
const remedy = expect.stringContaining('kubelet.resolv-conf=FILE');

test.each([
  ['nameserver 127.0.0.1\nnameserver 192.0.2.53\n', refused, []],
  ['nameserver 127.0.0.1\n', nameError, [{ ok: true }]],
  ['nameserver ::1\n', refused, [{ ok: false, fatal: false, problem: expect.stringContaining('EREFUSED'), remedy }]],
])("checks the file %j with the response code %d at the node's address", async (text, rcode, findings) => {
  const folder = temporaryFolder();
  const value = join(folder, 'resolv.conf');
  writeFileSync(value, text);
  await using server = createSocket('udp4');
  server.on('message', (message, from) => {
    // The question becomes a response by its flags.
    message.writeUInt16BE(0x81_80 + rcode, 2);
    server.send(message, from.port, from.address);
  });
  await once(server.bind(0, '127.0.0.1'), 'listening');
  const found = await checkResolver('127.0.0.1', [{ name: 'resolv-conf', value }], server.address().port);
  expect(found).toMatchObject(findings);
});
