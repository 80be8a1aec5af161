import { expect, test } from 'vitest';
import { parseUsedPorts } from './host-sockets.ts';

const header = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n';
const line = (index: number, local: string, remote: string, state: string): string =>
  `${String(index).padStart(4)}: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000     0        0 1 1\n`;

test('finds listening TCP sockets and stops at the first connection, which the kernel lists after them', () => {
  const text =
    header +
    line(0, '00000000:0016', '00000000:0000', '0A') +
    line(1, '0100007F:0277', '00000000:0000', '0A') +
    line(2, '0101A8C0:192B', '00000000:0000', '0A');
  expect(parseUsedPorts('tcp', text)).toEqual({ ports: ['tcp/22', 'tcp/6443'], complete: false });
  const connection = line(3, '0101A8C0:0050', '0201A8C0:D431', '01');
  expect(parseUsedPorts('tcp', text + connection)).toEqual({ ports: ['tcp/22', 'tcp/6443'], complete: true });
});

test('finds sockets of IPv6 that also receive IPv4, but not those of the loopback', () => {
  const none = `${'0'.repeat(32)}:0000`;
  const text =
    header +
    line(0, `${'0'.repeat(32)}:0050`, none, '0A') +
    line(1, '00000000000000000000000001000000:0051', none, '0A') +
    line(2, '0000000000000000FFFF00000100007F:0052', none, '0A') +
    line(3, '0000000000000000FFFF00000101A8C0:0053', none, '0A');
  expect(parseUsedPorts('tcp', text).ports).toEqual(['tcp/80', 'tcp/83']);
});

test('finds UDP sockets that receive from everybody, not those of clients', () => {
  const text =
    header +
    line(0, '0101A8C0:9C40', '0801A8C0:0035', '01') +
    line(1, '00000000:0044', '00000000:0000', '07') +
    line(2, '3500007F:0035', '00000000:0000', '07');
  expect(parseUsedPorts('udp', text).ports).toEqual(['udp/68']);
});
