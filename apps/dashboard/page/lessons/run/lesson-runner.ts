import type { Node } from '@wherry/api';
import { readStoppedParts, stoppedAnnotation, stoppedPartsNamespace } from '@wherry/api/stopped-parts';
import { nameSelector, StatusError } from '@wherry/apimachinery';
import { isAllowed } from '../../client/access.ts';
import { discover } from '../../client/discovery.ts';
import { host } from '../../client/host.ts';
import { deleteObject, listObjects, patchObject } from '../../client/objects.ts';
import { isForbidden } from '../../client/request.ts';
import type { KubeObject, ResourceType } from '../../client/resource.ts';
import { isSimulatedNode } from '../../client/simulated.ts';
import { closeSandbox, deployments, openSandbox, removeForgotten } from '../../picture/source/sandbox.ts';
import { lessonKeys } from '../../state/lesson-keys.ts';
import { foreignId, type Lesson } from '../format/lesson.ts';
import { createSetUpObject, lessonLabel, planSetUp, type SetUpObject } from './set-up.ts';

export interface Running {
  readonly lesson: Lesson;
  readonly namespace: string;
}

const namespaces = { group: '', version: 'v1', plural: 'namespaces' };
const defaultClass = 'storageclass.kubernetes.io/is-default-class';

/**
 * Starts and ends lessons. Each one gets a new namespace if the user may create namespaces. Otherwise it runs in the
 * user's namespace, where it changes only its own objects.
 */
export class LessonRunner {
  /** The user's namespace, if the lessons run there. */
  readonly sharedNamespace: string | undefined;
  readonly #types: readonly ResourceType[];

  private constructor(types: readonly ResourceType[], sharedNamespace: string | undefined) {
    this.#types = types;
    this.sharedNamespace = sharedNamespace;
  }

  static async create(userNamespace: string): Promise<LessonRunner> {
    const permissions = ['create', 'list', 'delete'].map((verb) =>
      isAllowed({ verb, group: '', resource: 'namespaces' }),
    );
    const [types, ...allowed] = await Promise.all([discover(), ...permissions]);
    return new LessonRunner(types, allowed.every(Boolean) ? undefined : userNamespace);
  }

  /** Returns the reason why a lesson cannot run, or undefined if it can. */
  async findObstacle(lesson: Lesson): Promise<string | undefined> {
    const { id, needs } = lesson;
    const namespace = this.sharedNamespace;
    if (namespace !== undefined) {
      if (id === foreignId || needs.includes('namespace') || needs.includes('simulation'))
        return 'Needs permission to create a namespace';
      for (const { ref } of planSetUp(lesson, namespace, this.#types)) {
        const { group, plural: resource } = ref;
        if (!(await isAllowed({ verb: 'create', group, resource, namespace }))) return `You may not create ${resource}`;
      }
    }
    const lacksSimulation = needs.includes('simulation') && (await findStoppedParts()) === undefined;
    if (lacksSimulation || (id === foreignId && !(await isSimulatedCluster())))
      return 'Needs the simulated cluster of "wherry play" or the playground';
    return needs.includes('storage') && !(await mayHaveDefaultClass()) ? 'Needs a default StorageClass' : undefined;
  }

  /** Returns the lesson that was running when the user left the page. */
  async restore(lessons: readonly Lesson[]): Promise<Running | undefined> {
    const namespace = this.sharedNamespace ?? host.storage.getItem(lessonKeys.namespace);
    if (namespace === null) return undefined;
    const hasOwnNamespace = this.sharedNamespace === undefined;
    if (hasOwnNamespace && !(await isActive(namespace))) {
      // A link may have started another lesson in the meantime.
      if (host.storage.getItem(lessonKeys.namespace) === namespace) await forgetRunning();
      return undefined;
    }
    const storedId = hasOwnNamespace ? host.storage.getItem(lessonKeys.id) : null;
    const runningId = storedId ?? (await findLessonOfObjects(namespace));
    const lesson = lessons.find(({ id }) => id === runningId);
    if (lesson === undefined) return undefined;
    host.storage.setItem(lessonKeys.id, lesson.id);
    await host.terminal?.setNamespace(namespace);
    return { lesson, namespace };
  }

  /** @param isStrict whether an unknown field in the set-up is an error, as an author needs it */
  async start(lesson: Lesson, { isStrict = false } = {}): Promise<Running> {
    const obstacle = await this.findObstacle(lesson);
    if (obstacle !== undefined) throw new Error(`${obstacle}.`);
    if (this.sharedNamespace === undefined) await Promise.all([removeForgotten(), startStoppedParts()]);
    const namespace = this.sharedNamespace ?? (await openSandbox('exercise'));
    const created: SetUpObject[] = [];
    try {
      for (const object of planSetUp(lesson, namespace, this.#types)) {
        await createSetUpObject(object, isStrict);
        created.push(object);
      }
    } catch (error) {
      // An object of the same name that existed before belongs to the user.
      await this.#remove(namespace, created);
      throw error;
    }
    for (const key of Object.values(lessonKeys)) host.storage.removeItem(key);
    if (this.sharedNamespace === undefined) host.storage.setItem(lessonKeys.namespace, namespace);
    host.storage.setItem(lessonKeys.id, lesson.id);
    await host.terminal?.setNamespace(namespace);
    return { lesson, namespace };
  }

  async end({ lesson, namespace }: Running): Promise<void> {
    await forgetRunning();
    await this.#remove(namespace, planSetUp(lesson, namespace, this.#types));
  }

  async #remove(namespace: string, objects: readonly SetUpObject[]): Promise<void> {
    if (this.sharedNamespace === undefined) {
      // Without controllers and nodes, the namespace would never be deleted.
      await startStoppedParts();
      return await closeSandbox(namespace).catch(ignoreNotFound);
    }
    for (const { ref } of objects) await deleteObject(ref).catch(ignoreNotFound);
  }
}

async function forgetRunning(): Promise<void> {
  for (const key of Object.values(lessonKeys)) host.storage.removeItem(key);
  await host.terminal?.setNamespace(undefined);
}

async function findLessonOfObjects(namespace: string): Promise<string | undefined> {
  const { items } = await listObjects(deployments, { namespace, labelSelector: lessonLabel });
  return items[0]?.metadata.labels?.[lessonLabel];
}

async function findNamespace(name: string): Promise<KubeObject | undefined> {
  return (await listObjects(namespaces, { fieldSelector: nameSelector(name) })).items[0];
}

async function isActive(name: string): Promise<boolean> {
  const namespace = await findNamespace(name);
  return namespace !== undefined && namespace.metadata.deletionTimestamp === undefined;
}

/** Returns undefined on a cluster that cannot stop its parts. */
async function findStoppedParts(): Promise<string[] | undefined> {
  return readStoppedParts(await findNamespace(stoppedPartsNamespace));
}

async function startStoppedParts(): Promise<void> {
  if (!(await findStoppedParts())?.length) return;
  const patch = { metadata: { annotations: { [stoppedAnnotation]: '' } } };
  await patchObject({ ...namespaces, name: stoppedPartsNamespace }, patch);
}

/** Whether no pod of the cluster can run a real program. */
async function isSimulatedCluster(): Promise<boolean> {
  if (host.terminal !== undefined) return true;
  if (!(await isAllowed({ verb: 'list', group: '', resource: 'nodes' }))) return false;
  const { items } = await listObjects<Node>({ group: '', version: 'v1', plural: 'nodes' });
  return items.length > 0 && items.every(isSimulatedNode);
}

async function mayHaveDefaultClass(): Promise<boolean> {
  try {
    const { items } = await listObjects({ group: 'storage.k8s.io', version: 'v1', plural: 'storageclasses' });
    return items.some(({ metadata }) => metadata.annotations?.[defaultClass] === 'true');
  } catch (error) {
    if (isForbidden(error)) return true;
    throw error;
  }
}

function ignoreNotFound(error: unknown): void {
  if (!(error instanceof StatusError && error.code === 404)) throw error;
}
