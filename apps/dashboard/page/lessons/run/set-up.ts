import { shellWord } from '@wherry/basics/shell-word';
import { createObject } from '../../client/objects.ts';
import type { KubeObject, ObjectRef, ResourceType } from '../../client/resource.ts';
import { deployment, lessonImage } from '../../picture/source/sandbox.ts';
import { LessonError, type Lesson } from '../format/lesson.ts';

/** Label of all objects of a set-up, with the ID of the lesson as the value. */
export const lessonLabel = 'dashboard.wherry.io/exercise';

export interface SetUpObject {
  readonly line: number;
  readonly object: KubeObject;
  readonly ref: ObjectRef;
}

/** Returns the objects with which a lesson starts. @throws {LessonError} for a kind of the whole cluster */
export function planSetUp({ id, setUp }: Lesson, namespace: string, types: readonly ResourceType[]): SetUpObject[] {
  return setUp.map((entry) => {
    const { line } = entry;
    const given = 'app' in entry ? deployment(namespace, entry.app) : entry.object;
    const group = given.apiVersion?.split('/').at(-2) ?? '';
    const type = types.find((one) => one.kind === given.kind && one.group === group && one.namespaced);
    if (type === undefined) throw new LessonError(line, `the cluster has no namespaced kind ${given.kind}.`);
    const metadata = { ...given.metadata, namespace, labels: { ...given.metadata.labels, [lessonLabel]: id } };
    return { line, object: { ...given, metadata }, ref: { ...type, namespace, name: metadata.name } };
  });
}

/** @throws {LessonError} with the message of the apiserver */
export async function createSetUpObject({ line, object, ref }: SetUpObject, isStrict: boolean): Promise<void> {
  try {
    await createObject(ref, object, { fieldValidation: isStrict ? 'Strict' : undefined });
  } catch (error) {
    throw new LessonError(line, `the object was not created: ${(error as Error).message}`);
  }
}

/** Replaces the placeholders in a text or a command of a lesson. */
export function fillIn(text: string, namespace: string): string {
  return text.replaceAll(/\$IMAGE\b/g, lessonImage).replaceAll(/\$NAMESPACE\b/g, () => shellWord(namespace));
}
