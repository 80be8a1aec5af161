import { shellWord } from '@wherry/basics';
import { authenticationControls, permissionControls } from './access-controls.ts';
import { apiserverControls } from './apiserver-controls.ts';
import type { CisControl, ControlVerdict } from './control.ts';
import { controllerControls } from './controller-controls.ts';
import type { CisFacts } from './facts.ts';
import { controlPlaneFileControls, nodeFileControls } from './file-controls.ts';
import { kubeletControls } from './kubelet-controls.ts';
import { podControls } from './pod-controls.ts';
import { storeControls } from './store-controls.ts';

/** Version of the CIS Kubernetes Benchmark whose numbers the controls have. */
export const cisBenchmarkVersion = '1.12';

export const cisControls: readonly CisControl[] = [
  ...controlPlaneFileControls,
  ...apiserverControls,
  ...controllerControls,
  ...storeControls,
  ...authenticationControls,
  ...nodeFileControls,
  ...kubeletControls,
  ...permissionControls,
  ...podControls,
];

export type ControlResult = Pick<CisControl, 'id' | 'title'> & ControlVerdict;

/** @param home folder of the cluster, if it is not the default one; suggested commands then have the flag --home */
export function runCisBenchmark(facts: CisFacts, home: string | undefined): ControlResult[] {
  return cisControls.map(({ id, title, check }) => {
    const verdict = check(facts);
    if (verdict.status !== 'fail' || home === undefined || !verdict.remedy.startsWith('wherry '))
      return { id, title, ...verdict };
    return { id, title, ...verdict, remedy: `${verdict.remedy} --home=${shellWord(home)}` };
  });
}

export function controlResultRows(results: readonly ControlResult[]): string[][] {
  return results.flatMap((result) => {
    const { id, title } = result;
    if (result.status === 'pass') return [[id, title, 'pass', result.found]];
    if (result.status === 'not applicable') return [[id, title, 'n/a', result.reason]];
    return [
      [id, title, 'FAIL', result.problem],
      ['', '', '', `-> ${result.remedy}`],
    ];
  });
}

export function formatBenchmarkSummary(results: readonly ControlResult[]): string {
  const count = (status: ControlVerdict['status']): number =>
    results.filter((result) => result.status === status).length;
  return `${count('pass')} controls passed, ${count('fail')} failed, ${count('not applicable')} are not applicable`;
}
