/** A row of the table. scripts/test, the projects of vitest and the matrices of the workflows come from these. */
export interface Suite {
  readonly name: string;
  /** The smallest run with this suite: `scripts/test`, `.ci/run`, `scripts/test --all` or `scripts/test --soak`. */
  readonly level: 'quick' | 'ci' | 'all' | 'soak';
  /** Measured on two cores, beside another suite. */
  readonly minutes: number;
  /** A pattern for the test files, or the path of a program with its arguments. */
  readonly files: string | readonly [string, ...string[]];
  /** Patterns for the sources that it tests. The packages that their workspaces depend on count too. */
  readonly covers: readonly string[];
  /** Arguments of scripts/programs. */
  readonly programs?: readonly string[];
  /** By default, a suite needs root, and its files run one by one in scripts/sandbox, with Docker and kubectl. */
  readonly withoutRoot?: true;
  /** It downloads packages, so it runs outside the sandbox even under root. Only with `withoutRoot`. */
  readonly needsNetwork?: true;
  /** Whether `wherry` and the daemons are the bundled programs of the packages. By default and without root, the sources run. */
  readonly isBundled?: boolean;
  /** The number of files that run at once. */
  readonly workers?: number | '100%';
  /** No other suite runs at the same time. */
  readonly alone?: true;
  /** It uses less than half a core on average, so it may run beside the usual number of suites. */
  readonly mostlyWaits?: true;
  /** A module that runs once before the files. */
  readonly setup?: string;
  readonly env?: Readonly<Record<string, string>>;
}
