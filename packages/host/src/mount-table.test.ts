import { expect, test } from 'vitest';
import { isCovered, isSelfBind, parseMountTable } from './mount-table.ts';

const table = parseMountTable(`1 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
2 1 8:2 /@var /var rw master:1 - btrfs shared:2 rw
3 2 8:2 /@var/my\\040pods /var/my\\040pods rw master:1 shared:3 - btrfs /dev/sda2 rw
4 2 8:2 /@data /var/data rw - btrfs /dev/sda2 rw
5 4 8:3 /@data /var/data rw - btrfs /dev/sda3 rw
`);

test('mounts are listed in an order in which they can be unmounted', () => {
  expect(table.map(({ id, path, isShared }) => [id, path, isShared])).toEqual([
    ['3', '/var/my pods', true],
    ['5', '/var/data', false],
    ['4', '/var/data', false],
    ['2', '/var', false],
    ['1', '/', true],
  ]);
});

test('only a folder that is mounted onto itself is a self bind', () => {
  expect(table.filter((mount) => isSelfBind(mount, table)).map(({ id }) => id)).toEqual(['3']);
});

test('a disk that is mounted late covers the earlier mounts below it', () => {
  const late = parseMountTable(`1 1 8:1 / / rw - ext4 /dev/sda1 rw
2 1 8:1 /data/kubelet /data/kubelet rw shared:1 - ext4 /dev/sda1 rw
3 1 8:2 / /data rw - ext4 /dev/sda2 rw
4 3 8:2 /kubelet /data/kubelet rw shared:2 - ext4 /dev/sda2 rw
5 1 8:3 / /database rw - ext4 /dev/sda3 rw
`);
  expect(late.filter((mount) => isCovered(mount, late)).map(({ id }) => id)).toEqual(['2']);
});
