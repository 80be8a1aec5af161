import { expect, test } from 'vitest';
import { escapeFileName } from './file-name.ts';

test.each([
  ['v1.Pod.default.web-1', 'v1.Pod.default.web-1'],
  ['roles-system:controller:job.yaml', 'roles-system%3acontroller%3ajob.yaml'],
  ['roles-CORP\\"all"*\t.yaml', 'roles-CORP%5c%22all%22%2a%09.yaml'],
])('the file %s is named %s on Windows, and keeps its name on Linux', (name, onWindows) => {
  expect(escapeFileName(name, 'win32')).toBe(onWindows);
  expect(escapeFileName(name, 'linux')).toBe(name);
});
