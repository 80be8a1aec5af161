import { readFileSync } from 'node:fs';

const manual = readFileSync(new URL('../../docs/lessons.md', import.meta.url), 'utf8');

/** The lesson of the manual, "More pods". */
export const exampleLesson: string = /^````markdown\n([^]*?)^````$/m.exec(manual)![1]!;

/** The expression of its first step. */
export const exampleExpression = "get('deployment/shop').status.readyReplicas == 3";

export const endlessExpression = `${'[0,1,2,3,4,5,6,7,8,9].all(a, '.repeat(12)}true${')'.repeat(12)}`;
