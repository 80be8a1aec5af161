import { nameSelector, type KubeObject } from '@wherry/apimachinery';
import type { Resource } from '@wherry/api';
import { Informer, type RestClient } from '@wherry/client';

export interface WaitOptions {
  readonly name: string;
  readonly namespace?: string | undefined;
  /** Default: 30 seconds. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Checks one state of an object. The argument is undefined while the object does not exist. */
export type WaitCondition<T> = (object: T | undefined) => boolean | undefined | PromiseLike<boolean | undefined>;

/** A condition that is true only for a missing object, such as `(found) => found === undefined`. */
export type AbsenceCondition<T> = (object: T | undefined) => object is undefined;

const defaultTimeoutMs = 30_000;

/**
 * Watches an object until `condition` returns true or a promise of true. The condition receives every state of the
 * object, one after another. If it throws, the wait ends with that error.
 *
 * The type of the result includes undefined only if the compiler can see that the condition waits for a deletion.
 *
 * @returns the object for which the condition was true. @throws {Error} with the last status, after `timeoutMs`
 */
export function waitFor<T extends KubeObject>(
  client: RestClient,
  resource: Resource<T>,
  options: WaitOptions,
  condition: AbsenceCondition<T>,
): Promise<T | undefined>;
export function waitFor<T extends KubeObject>(
  client: RestClient,
  resource: Resource<T>,
  options: WaitOptions,
  condition: WaitCondition<T>,
): Promise<T>;
export async function waitFor<T extends KubeObject>(
  client: RestClient,
  resource: Resource<T>,
  options: WaitOptions,
  condition: WaitCondition<T>,
): Promise<T | undefined> {
  const { name, namespace, timeoutMs = defaultTimeoutMs, signal } = options;
  signal?.throwIfAborted();
  const result = Promise.withResolvers<T | undefined>();
  const ended = new AbortController();
  let describeState = (): string => 'the apiserver has not responded';
  let checks = Promise.resolve();
  const check = (object: T | undefined): void => {
    describeState = () => (object ? JSON.stringify(object['status' as keyof T] ?? object) : 'it does not exist');
    checks = checks
      .then(async () => {
        if (ended.signal.aborted || !(await condition(object))) return;
        ended.abort();
        result.resolve(object);
      })
      .catch(fail);
  };
  const fail = (error: unknown): void => {
    ended.abort();
    result.reject(error);
  };
  const informer: Informer<T> = new Informer(client, resource, {
    namespace,
    fieldSelector: nameSelector(name),
    onError(error) {
      if (!informer.hasSynced) describeState = () => `${resource.plural} cannot be listed: ${(error as Error).message}`;
    },
  });
  informer.addHandler({ onAdd: check, onUpdate: (_, object) => check(object), onDelete: () => check(undefined) });
  const timeOut = (): void =>
    fail(new Error(`${resource.kind} ${name} is not as expected after ${timeoutMs} ms: ${describeState()}`));
  const timer = setTimeout(timeOut, timeoutMs).unref();
  signal?.addEventListener('abort', () => fail(signal.reason), { signal: ended.signal });
  const running = informer.run(ended.signal).catch(fail);
  informer.waitForSync(ended.signal).then(() => informer.store.size === 0 && check(undefined), fail);
  try {
    return await result.promise;
  } finally {
    clearTimeout(timer);
    await running;
  }
}
