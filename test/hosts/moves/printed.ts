import { expect } from 'vitest';

/** Returns the arguments of the first printed command that matches. */
export function printed(text: string, pattern: RegExp): string[] {
  expect(text).toMatch(pattern);
  return pattern.exec(text)![0].split(' ').slice(1);
}
