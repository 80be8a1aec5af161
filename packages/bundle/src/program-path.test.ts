import { expect, test } from 'vitest';
import { userFacingCommand } from './program-path.ts';

test('messages contain the command that matches the kind of installation', () => {
  expect(userFacingCommand()).toBe('apps/wherry/bin/wherry');
  expect(userFacingCommand('file:///opt/wherry/lib/wherry.mjs')).toBe('wherry');
  expect(userFacingCommand('file:///home/me/app/node_modules/wherry/dist/lib/wherry.mjs')).toBe('npx --offline wherry');
});
