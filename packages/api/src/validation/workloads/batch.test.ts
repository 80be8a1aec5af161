import { formatFieldError, type KubeObject } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { cronJobs, jobs } from '../../resources/index.ts';
import {
  container,
  createErrors,
  decodeWithDefaults,
  metadata as named,
  updateErrors,
} from '../../testing/validation.ts';
import { validateCreate, validateStatusUpdate, validateUpdate } from '../index.ts';
import { countIndexes, overlappingIndexesError } from './completed-indexes.ts';

const metadata = { ...named, uid: 'u' };
const generated = {
  'controller-uid': 'u',
  'job-name': 'x',
  'batch.kubernetes.io/controller-uid': 'u',
  'batch.kubernetes.io/job-name': 'x',
};
const selector = { matchLabels: { 'batch.kubernetes.io/controller-uid': 'u' } };
const pod = { containers: [container], restartPolicy: 'Never' };
const template = { metadata: { labels: generated }, spec: pod };
const job = (more: object): object => ({ metadata, spec: { selector, template, ...more } });
const indexed = { completionMode: 'Indexed', completions: 5 };

describe('jobs', () => {
  test('a job with the fields that the server sets is valid', () => expect(createErrors(jobs, job({}))).toEqual([]));

  test('defaults depend on the other fields', () => {
    expect(decodeWithDefaults(jobs, job({}))).toMatchObject({
      spec: {
        completions: 1,
        parallelism: 1,
        backoffLimit: 6,
        completionMode: 'NonIndexed',
        suspend: false,
        manualSelector: false,
        podReplacementPolicy: 'TerminatingOrFailed',
      },
      metadata: { labels: generated },
    });
    const { spec } = decodeWithDefaults(jobs, job({ parallelism: 3 })) as KubeObject & { spec: object };
    expect(spec).not.toHaveProperty('completions');
    expect(decodeWithDefaults(jobs, job({ ...indexed, backoffLimitPerIndex: 1 }))).toMatchObject({
      spec: { backoffLimit: 2147483647 },
    });
  });

  test.each([
    [{ parallelism: -1 }, 'spec.parallelism: Invalid value: -1: must be greater than or equal to 0'],
    [
      { template: { ...template, spec: { containers: [container] } } },
      'spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"',
    ],
    [
      { template: { ...template, metadata: { labels: { ...generated, 'job-name': 'y' } } } },
      expect.stringContaining('spec.template.metadata.labels[job-name]: Invalid value: {') as string,
    ],
    [
      { completionMode: 'Sorted' },
      'spec.completionMode: Unsupported value: "Sorted": supported values: "NonIndexed", "Indexed"',
    ],
    [
      { completionMode: 'Indexed', parallelism: 1 },
      'spec.completions: Required value: when completion mode is Indexed',
    ],
    [{ backoffLimitPerIndex: 1 }, 'spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode'],
    [
      { ...indexed, maxFailedIndexes: 1 },
      'spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified',
    ],
    [
      { ...indexed, backoffLimitPerIndex: 1, maxFailedIndexes: 6 },
      'spec.maxFailedIndexes: Invalid value: 6: must be less than or equal to completions',
    ],
    [
      { podReplacementPolicy: 'Never' },
      'spec.podReplacementPolicy: Unsupported value: "Never": supported values: "Failed", "TerminatingOrFailed"',
    ],
    [
      { managedBy: 'me' },
      'spec.managedBy: Invalid value: "me": must be a domain-prefixed path (such as "acme.io/foo")',
    ],
  ])('%j is rejected', (more, message) => expect(createErrors(jobs, job(more))).toEqual([message]));

  test('pod failure policy rules need exactly one condition', () => {
    const rule = (more: object): string[] => createErrors(jobs, job({ podFailurePolicy: { rules: [more] } }));
    const path = 'spec.podFailurePolicy.rules[0]';
    const codes = { operator: 'In', values: [1, 2] };
    expect(rule({ action: 'FailJob', onExitCodes: codes })).toEqual([]);
    expect(rule({ action: 'FailJob' })).toEqual([
      `${path}: Invalid value: specifying one of OnExitCodes and OnPodConditions is required`,
    ]);
    expect(rule({ action: 'FailJob', onExitCodes: codes, onPodConditions: [{ type: 'Ready' }] })).toEqual([
      `${path}: Invalid value: specifying both OnExitCodes and OnPodConditions is not supported`,
    ]);
    expect(rule({ action: 'Pray', onExitCodes: codes })).toEqual([
      `${path}.action: Unsupported value: "Pray": supported values: "Count", "FailIndex", "FailJob", "Ignore"`,
    ]);
    expect(rule({ action: 'FailIndex', onExitCodes: codes })).toEqual([
      `${path}.action: Invalid value: "FailIndex": requires the backoffLimitPerIndex to be set`,
    ]);
    const invalidExitCodes = { operator: 'In', values: [2, 0, 2], containerName: 'gone' };
    expect(rule({ action: 'Ignore', onExitCodes: invalidExitCodes })).toEqual([
      `${path}.onExitCodes.containerName: Invalid value: "gone": must be one of the container or initContainer names in the pod template`,
      `${path}.onExitCodes.values[1]: Invalid value: 0: must not be 0 for the In operator`,
      `${path}.onExitCodes.values[2]: Duplicate value: 2`,
      `${path}.onExitCodes.values: Invalid value: [2,0,2]: must be ordered`,
    ]);
  });

  test('success policy rules must fit the number of completions', () => {
    const rules = (list: object[]): string[] => createErrors(jobs, job({ ...indexed, successPolicy: { rules: list } }));
    const path = 'spec.successPolicy.rules';
    expect(rules([{ succeededIndexes: '0,2-4', succeededCount: 2 }])).toEqual([]);
    expect(rules([])).toEqual([
      `${path}: Required value: at least one rules must be specified when the successPolicy is specified`,
    ]);
    expect(rules([{ succeededCount: 6 }])).toEqual([
      `${path}[0].succeededCount: Invalid value: 6: must be less than or equal to 5 (the number of specified completions)`,
    ]);
    expect(rules([{ succeededIndexes: '0-9' }])).toEqual([
      `${path}[0].succeededIndexes: Invalid value: "0-9": error parsing succeededIndexes: too large index: "9"`,
    ]);
  });

  test('the pod template is immutable, except for the scheduling fields of a suspended job that has not started', () => {
    const otherNodeTemplate = { ...template, spec: { ...pod, nodeSelector: { zone: 'b' } } };
    const immutable = expect.stringMatching(/^spec\.template: Invalid value: .*: field is immutable$/) as string;
    expect(updateErrors(jobs, job({}), job({ template: otherNodeTemplate }))).toEqual([immutable]);
    expect(updateErrors(jobs, job({ suspend: true }), job({ suspend: false, template: otherNodeTemplate }))).toEqual(
      [],
    );
    const other = { ...template, spec: { ...pod, containers: [{ ...container, image: 'other' }] } };
    expect(updateErrors(jobs, job({ suspend: true }), job({ suspend: true, template: other }))).toEqual([immutable]);
    expect(updateErrors(jobs, job({}), job({ completions: 2 }))).toEqual([
      'spec.completions: Invalid value: 2: field is immutable',
    ]);
    const from = job({ ...indexed, parallelism: 5 });
    expect(updateErrors(jobs, from, job({ ...indexed, completions: 3, parallelism: 3 }))).toEqual([]);
    expect(updateErrors(jobs, from, job({ ...indexed, completions: 3, parallelism: 5 }))).toEqual([
      'spec.completions: Invalid value: 3: can only be modified in tandem with spec.parallelism',
    ]);
  });

  test('the scheduling fields of a job that has run are mutable once it is suspended and has no pods', () => {
    const moved = job({ suspend: true, template: { ...template, spec: { ...pod, nodeSelector: { zone: 'b' } } } });
    const errors = (more: object) => {
      const status = { startTime: '2024-01-01T00:00:00Z', ...more };
      return updateErrors(jobs, { ...job({ suspend: true }), status }, { ...moved, status });
    };
    const conditions = [{ type: 'Suspended', status: 'True' }];
    expect(errors({ conditions })).toEqual([]);
    for (const status of [{}, { conditions, active: 1 }])
      expect(errors(status)).toEqual([expect.stringContaining('field is immutable')]);
  });

  test('counts and terminal conditions of the status cannot be reverted', () => {
    const condition = (...types: string[]): object => ({ conditions: types.map((type) => ({ type, status: 'True' })) });
    const times = { startTime: '2024-01-01T00:00:00Z', completionTime: '2024-01-01T00:01:00Z' };
    const reporting = (from: object, to: object, spec: object = {}): string[] => {
      const [object, old] = [to, from].map((status) => decodeWithDefaults(jobs, { ...job(spec), status })) as [
        KubeObject,
        KubeObject,
      ];
      return validateStatusUpdate(jobs, object, old).map(formatFieldError);
    };
    const completeStatus = { ...condition('SuccessCriteriaMet', 'Complete'), ...times, succeeded: 1 };
    expect(reporting({ active: 1, startTime: times.startTime }, completeStatus)).toEqual([]);
    expect(
      reporting(completeStatus, { ...completeStatus, ...condition('SuccessCriteriaMet'), completionTime: undefined }),
    ).toEqual(['status.conditions: Invalid value: cannot disable the terminal Complete=True condition']);
    expect(reporting({}, { ...condition('Failed'), startTime: times.startTime, active: 1 })).toEqual([
      'status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition',
      'status.active: Invalid value: 1: active>0 is invalid for finished job',
    ]);
    expect(reporting({ failed: 2 }, { failed: 1 })).toEqual([
      'status.failed: Invalid value: 1: cannot decrease the failed counter',
    ]);
    const scaledJob = { ...indexed, parallelism: 5 };
    expect(reporting({ succeeded: 7 }, { succeeded: 5 }, scaledJob)).toEqual([]);
    expect(reporting({ startTime: times.startTime }, { startTime: times.completionTime })).toEqual([
      'status.startTime: Required value: startTime cannot be removed for unsuspended job',
    ]);
    const suspended = { ...condition('Suspended'), startTime: times.startTime };
    expect(reporting(suspended, { startTime: times.completionTime })).toEqual([]);
    const overlapping = { completedIndexes: '0-2', failedIndexes: '2-3' };
    expect(reporting({}, overlapping, { ...indexed, backoffLimitPerIndex: 1 })).toEqual([
      'status.failedIndexes: Invalid value: "2-3": failedIndexes and completedIndexes overlap at index: 2',
    ]);
  });
});

test.each([
  ['', 0],
  ['0,2-4', 4],
  ['1,1', 'non-increasing order, previous: 1, current: 1'],
  ['3-2', 'non-increasing order, previous: 3, current: 2'],
  [
    '1-2-3',
    `the fragment "1-2-3" violates the requirement that an index interval can have at most two parts separated by '-'`,
  ],
  ['a', 'cannot convert string to integer for index: "a"'],
  ['5', 'too large index: "5"'],
])('the list of indexes %j is counted or rejected', (text, expected) => expect(countIndexes(text, 5)).toBe(expected));

test('completed and failed indexes must not overlap', () => {
  expect(overlappingIndexesError('0-1,4', '2-3', 5)).toBeUndefined();
  expect(overlappingIndexesError('0-1,3', '2-3', 5)).toBe('failedIndexes and completedIndexes overlap at index: 3');
});

describe('cron jobs', () => {
  const cron = (more: object): object => ({
    metadata: named,
    spec: { schedule: '*/5 * * * *', jobTemplate: { spec: { template: { spec: pod } } }, ...more },
  });

  test('a minimal cron job is valid', () => expect(createErrors(cronJobs, cron({}))).toEqual([]));

  test.each([
    [{ schedule: '' }, 'spec.schedule: Required value'],
    [{ schedule: '* * * *' }, 'spec.schedule: Invalid value: "* * * *": expected exactly 5 fields, found 4: [* * * *]'],
    [
      { schedule: 'TZ=UTC 0 * * * *' },
      'spec.schedule: Invalid value: "TZ=UTC 0 * * * *": cannot use TZ or CRON_TZ in schedule, use timeZone field instead',
    ],
    [
      { timeZone: 'Europe/Nowhere' },
      'spec.timeZone: Invalid value: "Europe/Nowhere": unknown time zone Europe/Nowhere',
    ],
    [{ timeZone: 'europe/berlin' }, 'spec.timeZone: Invalid value: "europe/berlin": unknown time zone europe/berlin'],
    [{ timeZone: '../etc' }, 'spec.timeZone: Invalid value: "../etc": unknown time zone ../etc'],
    [
      { timeZone: 'Local' },
      'spec.timeZone: Invalid value: "Local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones',
    ],
    [
      { concurrencyPolicy: 'Maybe' },
      'spec.concurrencyPolicy: Unsupported value: "Maybe": supported values: "Allow", "Forbid", "Replace"',
    ],
    [
      { jobTemplate: { spec: { selector: {}, template: { spec: pod } } } },
      'spec.jobTemplate.spec.selector: Invalid value: {}: `selector` will be auto-generated',
    ],
    [
      { failedJobsHistoryLimit: -1 },
      'spec.failedJobsHistoryLimit: Invalid value: -1: must be greater than or equal to 0',
    ],
  ])('%j is rejected', (more, message) => expect(createErrors(cronJobs, cron(more))).toEqual([message]));

  test('existing time zones and names of up to 52 characters are valid', () => {
    expect(createErrors(cronJobs, cron({ timeZone: 'Europe/Berlin' }))).toEqual([]);
    const withLongName = decodeWithDefaults(cronJobs, { ...cron({}), metadata: { ...named, name: 'x'.repeat(53) } });
    expect(validateCreate(cronJobs, withLongName).map(formatFieldError)).toEqual([
      expect.stringContaining('must be no more than 52 characters'),
    ]);
    expect(validateUpdate(cronJobs, withLongName, withLongName)).toEqual([]);
  });
});
