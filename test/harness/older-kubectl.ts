import { kubectl } from './programs.ts';
import { ok } from './run.ts';

interface Change {
  /** Matches the command lines that the change affects. */
  readonly lines: RegExp;
  /** Returns the same text for the reports of both versions. */
  readonly hide: (report: string) => string;
}

/** The changes of output from kubectl 1.36 to 1.37. The tests "changes of kubectl 1.37" in packages/kubectl have the new forms. */
const changes: Readonly<Record<string, Change>> = {
  'describe names the thresholds of probes in full': {
    lines: /\b(describe|rollout history) /,
    hide: (report) => report.replaceAll(/#(success|failure)=/g, '$1Threshold='),
  },
  'describe shows the Service and two policies of a StatefulSet, which widens its first column': {
    lines: /\bdescribe /,
    hide: (report) => {
      if (!report.includes('\nUpdate Strategy:')) return report;
      const added =
        /^(Service Name|Pod Management Policy|Persistent Volume Claim Retention Policy| +When(Deleted|Scaled)):.*\n/gm;
      return report.replaceAll(added, '').replaceAll(/(?<=:) +|^ {16,}/gm, ' ');
    },
  },
  'the error for an unknown type names its group': {
    lines: /\./,
    hide: (report) => report.replaceAll(/(?<=a resource type "[^"]*") in group "[^"]*"/g, ''),
  },
  'two errors start in lower case': {
    lines: /^(run|set resources) /,
    hide: (report) => report.replace(/^Invalid(?= image name| argument syntax)/m, 'invalid'),
  },
  'the errors of run list the valid values in place of the hint at the help': {
    lines: /^run /,
    hide: (report) => report.replaceAll(/\nSee 'kubectl run -h'.*|, valid values are: .*/g, ''),
  },
  'run --expose prints the pod first, and only one separator': {
    lines: /^run .*--expose/,
    hide: (report) => report.replace('---\n---\n', '---\n').split('\n').sort().join('\n'),
  },
};

export async function isOlderKubectl(): Promise<boolean> {
  return (await ok(kubectl, ['version', '--client'])).includes('v1.36.');
}

/** Removes the differences between kubectl 1.36 and 1.37 from the report of a command line. */
export function hideChanges(line: string, report: string): string {
  return Object.values(changes).reduce((text, { lines, hide }) => (lines.test(line) ? hide(text) : text), report);
}
