import type { Suite } from './suite.ts';

/** The suites of test/examples. */
export const exampleSuites: readonly Suite[] = [
  example('go', 10, ['golangci-lint']),
  example('java', 6),
  example('python', 6),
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
