import type { Metafile } from 'esbuild';
import { expect, test } from 'vitest';
import { formatLicenseNotices, bundledPackageFolders } from './license-notices.ts';

test('packages are found by the code that is left of them, nested ones too', () => {
  const inputs = Object.fromEntries(
    Object.entries({
      'apps/wherry/src/main.ts': 1,
      'node_modules/used/a.js': 1,
      'node_modules/used/b.js': 0,
      'node_modules/unused/a.js': 0,
      'node_modules/@scope/one/lib/a.js': 1,
      'node_modules/used/node_modules/inner/a.js': 1,
    }).map(([path, bytesInOutput]) => [path, { bytesInOutput }]),
  );
  const outputs = { 'main.mjs': { inputs, bytes: 4, imports: [], exports: [] } };
  expect(bundledPackageFolders([{ inputs: {}, outputs } satisfies Metafile])).toEqual([
    'node_modules/@scope/one',
    'node_modules/used',
    'node_modules/used/node_modules/inner',
  ]);
});

test('a text that several packages share is printed once, with the copyright of each', () => {
  const mit = (owner: string, end = '') =>
    `MIT License\n\nCopyright (c) ${owner}\n\nPermission is\nhereby granted${end}\n`;
  const notices = formatLicenseNotices([
    { name: 'a', version: '1.0.0', license: 'MIT', texts: [mit('Ann')] },
    { name: 'b', version: '2.0.0', license: 'MIT', texts: [mit('Ben').replace('is\n', 'is ')] },
    { name: 'c', version: '3.0.0', license: 'MIT', texts: [mit('Cid', ', mostly')] },
    { name: 'd', version: '4.0.0', license: 'ISC', texts: [] },
  ]);
  const sections = notices.split(/\n\n=+\n/).slice(1);
  expect(sections).toEqual([
    'a 1.0.0 (MIT)\n  Copyright (c) Ann\nb 2.0.0 (MIT)\n  Copyright (c) Ben\n\nPermission is\nhereby granted',
    'c 3.0.0 (MIT)\n  Copyright (c) Cid\n\nPermission is\nhereby granted, mostly',
    'd 4.0.0 (ISC)\n',
  ]);
});

test('the appendix of the Apache license is left out, but for who has the copyright', () => {
  const apache = (owner: string) =>
    `Apache License\n\nEND OF TERMS AND CONDITIONS\n\nAPPENDIX\n\n   Copyright ${owner}\n\nLicensed`;
  const notices = formatLicenseNotices([
    { name: 'a', version: '1.0.0', license: 'Apache-2.0', texts: [apache('[yyyy] [name]')] },
    { name: 'b', version: '1.0.0', license: 'Apache-2.0', texts: [apache('2020 Ben')] },
  ]);
  expect(notices).toContain('a 1.0.0 (Apache-2.0)\nb 1.0.0 (Apache-2.0)\n  Copyright 2020 Ben\n\nApache License');
  expect(notices).not.toContain('APPENDIX');
});
