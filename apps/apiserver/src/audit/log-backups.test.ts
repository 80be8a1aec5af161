import { expect, test } from 'vitest';
import { selectExpiredBackups, rotatedFileName } from './log-backups.ts';

const now = Date.parse('2026-11-10T12:00:00Z');
const daysAgo = (days: number, name = 'audit.log') => rotatedFileName(name, now - days * 24 * 3_600_000);

test('the name of an old file has the time of its rotation, as in upstream', () => {
  expect(rotatedFileName('audit.log', Date.parse('2026-11-04T18:30:00.005Z'))).toBe(
    'audit-2026-11-04T18-30-00.005.log',
  );
  expect(rotatedFileName('audit', Date.parse('2026-11-04T18:30:00Z'))).toBe('audit-2026-11-04T18-30-00.000');
});

test('the newest files are kept, compressed or not', () => {
  const files = [daysAgo(3), `${daysAgo(1)}.gz`, daysAgo(2), 'audit.log'];
  expect(selectExpiredBackups('audit.log', files, now, { maxBackups: 2, maxAgeDays: 0 })).toEqual({
    expired: [daysAgo(3)],
    kept: [`${daysAgo(1)}.gz`, daysAgo(2)],
  });
});

test('files above the age limit expire, whatever their number', () => {
  const limits = { maxBackups: 0, maxAgeDays: 5 };
  expect(selectExpiredBackups('audit.log', [daysAgo(6), daysAgo(4)], now, limits)).toEqual({
    expired: [daysAgo(6)],
    kept: [daysAgo(4)],
  });
});

test('files of other logs are ignored', () => {
  const files = [daysAgo(9, 'audit-2.log'), 'audit-old.log', 'audit-2026-13-44T99-99-99.999.log', daysAgo(9, 'x.log')];
  expect(selectExpiredBackups('audit.log', files, now, { maxBackups: 1, maxAgeDays: 1 })).toEqual({
    expired: [],
    kept: [],
  });
});
