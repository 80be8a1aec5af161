import type { Suite } from './suite.ts';

/** The suites of test/examples. */
export const exampleSuites: readonly Suite[] = [
  example('go', 9, ['golangci-lint']),
  example('java', 3),
  example('python', 4),
];

function example(language: string, minutes: number, linters: readonly string[] = []): Suite {
  return {
    name: `operator-${language}`,
    level: 'all',
    minutes,
    files: `test/examples/${language}.test.ts`,
    covers: [`examples/operator-${language}`],
    withoutRoot: true,
    needsNetwork: true,
    // `npm pack` replaces the checkout's dist folder.
    alone: true,
    programs: [`${language}-toolchain`, ...linters],
  };
}
