import type { Container, Pod } from '@wherry/api';
import { tryParseQuantity } from '@wherry/apimachinery';
import { parse } from 'yaml';
import { behaviourOfCommand } from './command-behaviour.ts';

/**
 * Behaviour of a simulated container. By default it starts immediately, is ready immediately and runs until it is
 * stopped.
 */
export interface ContainerBehaviour {
  readonly pull?:
    | {
        readonly afterMs?: number | undefined;
        /** If set, every image pull fails with this message. The status is ErrImagePull, and then ImagePullBackOff. */
        readonly error?: string | undefined;
      }
    | undefined;
  /** Time between the image pull and the start of the container. */
  readonly startMs?: number | undefined;
  /** Whether the container becomes ready. Default: true. */
  readonly ready?: boolean | undefined;
  /** Time between start and readiness. */
  readonly readyAfterMs?: number | undefined;
  /** Lets the container exit by itself. */
  readonly exit?:
    | {
        readonly code: number;
        /** Time between start and exit. */
        readonly afterMs?: number | undefined;
        /** Reason in the status of the ended container. Default: Completed for code 0, otherwise Error. */
        readonly reason?: string | undefined;
        readonly message?: string | undefined;
      }
    | undefined;
  /**
   * Reaction of the container to the stop signal. By default it exits immediately with code 0. At the end of the grace
   * period it is killed.
   */
  readonly stop?: { readonly afterMs?: number | undefined; readonly code?: number | undefined } | undefined;
  /** Lines that each run of the container writes to its log. */
  readonly log?: readonly string[] | undefined;
  /** CPU usage, such as `250m`. It is capped at the container's limit. Default: 1m. */
  readonly cpu?: string | number | undefined;
  /** Memory usage, such as `64Mi`. Above its limit, the container is killed. Default: 4Mi. */
  readonly memory?: string | number | undefined;
  /** Ports on which the container listens. Probes of other ports fail. Default: all ports. */
  readonly listen?: readonly number[] | undefined;
  /** Behaviour that applies only while the container has a certain image, by image. */
  readonly images?: Readonly<Record<string, ContainerBehaviour>> | undefined;
  /** Behaviour that applies only while an environment variable is not set, by the name of the variable. */
  readonly withoutEnv?: Readonly<Record<string, ContainerBehaviour>> | undefined;
}

/**
 * Behaviour of all app containers of a pod. `containers` overrides it for single containers, including init containers.
 */
export interface PodBehaviour extends ContainerBehaviour {
  readonly containers?: Readonly<Record<string, ContainerBehaviour>> | undefined;
}

/** Returns the behaviour of a pod, or undefined for the default. It is called often, and the result may change. */
export type BehaviourOf = (pod: Pod) => PodBehaviour | undefined;

/** Pod annotation with a PodBehaviour as YAML or JSON. It overrides the BehaviourOf function. */
export const behaviourAnnotation = 'simulated.wherry.io/behaviour';

/** Merges a pod's annotation and the BehaviourOf function. @throws {Error} for an invalid annotation */
export function behaviourOf(pod: Pod, behaviourFunction: BehaviourOf | undefined): PodBehaviour {
  const text = pod.metadata.annotations?.[behaviourAnnotation];
  const annotated = text === undefined ? undefined : parseBehaviour(text);
  return { ...behaviourFunction?.(pod), ...annotated };
}

/**
 * Returns the behaviour of one container, with its defaults. Init containers except sidecars, and the containers of
 * Jobs, exit immediately with code 0.
 * @param isRealistic whether to read the container's command, and to let every pod end that is meant to
 */
export function behaviourOfContainer(
  pod: Pod,
  configured: PodBehaviour,
  container: Container,
  isRealistic: boolean,
): ContainerBehaviour {
  const isApp = pod.spec.containers.some(({ name }) => name === container.name);
  const isInit = pod.spec.initContainers?.some(({ name, restartPolicy }) => name === container.name && !restartPolicy);
  const ends =
    isInit === true || (isApp && (isRealistic ? (pod.spec.restartPolicy ?? 'Always') !== 'Always' : isJobPod(pod)));
  const own = { ...(isApp ? configured : {}), ...configured.containers?.[container.name] };
  const variables = new Set(container.env?.map(({ name }) => name));
  const unset = Object.entries(own.withoutEnv ?? {}).find(([name]) => !variables.has(name));
  return {
    ...(ends ? { exit: { code: 0 } } : {}),
    ...(isRealistic ? behaviourOfCommand([...(container.command ?? []), ...(container.args ?? [])]) : {}),
    ...own,
    ...unset?.[1],
    ...own.images?.[container.image ?? ''],
  };
}

function parseBehaviour(text: string): PodBehaviour {
  try {
    const value: unknown = parse(text);
    validatePodBehaviour(value);
    return value;
  } catch (error) {
    throw new Error(`annotation ${behaviourAnnotation}: ${(error as Error).message}`, { cause: error });
  }
}

/** Whether a Job created the pod. By default the containers of such a pod exit with code 0. */
function isJobPod(pod: Pod): boolean {
  return pod.metadata.ownerReferences?.some(({ controller, kind }) => controller === true && kind === 'Job') === true;
}

type Check = (value: unknown, path: string) => void;

const checkMilliseconds: Check = (value, path) => {
  if (typeof value !== 'number' || !(value >= 0)) throw new Error(`${path}: must be a number of milliseconds`);
};
const checkText: Check = (value, path) => {
  if (typeof value !== 'string') throw new Error(`${path}: must be a string`);
};
const checkBoolean: Check = (value, path) => {
  if (typeof value !== 'boolean') throw new Error(`${path}: must be true or false`);
};
const checkExitCode: Check = (value, path) => {
  if (!Number.isInteger(value) || !(Number(value) >= 0 && Number(value) <= 255)) {
    throw new Error(`${path}: must be an exit code, 0 to 255`);
  }
};

const checkQuantity: Check = (value, path) => {
  const isText = typeof value === 'string' || typeof value === 'number';
  if (!isText || String(value).startsWith('-') || typeof tryParseQuantity(String(value)) === 'string')
    throw new Error(`${path}: must be a quantity, such as 250m or 64Mi`);
};
const checkPort: Check = (value, path) => {
  if (!Number.isInteger(value) || Number(value) < 1 || Number(value) > 65_535)
    throw new Error(`${path}: must be a port`);
};

function checkList(check: Check): Check {
  return (value, path) => {
    if (!Array.isArray(value)) throw new Error(`${path}: must be a list`);
    for (const [index, one] of value.entries()) check(one, `${path}[${index}]`);
  };
}

function checkMap(check: Check): Check {
  return (value, path) => {
    for (const [name, one] of Object.entries(asObject(value, path))) check(one, `${path}.${name}`);
  };
}

/** Returns a check that accepts only objects with the allowed fields, and requires some of them. */
function checkFields(allowed: Readonly<Record<string, Check>>, required: readonly string[] = []): Check {
  return (value, path) => {
    const object = asObject(value, path);
    const at = (key: string): string => (path === '' ? key : `${path}.${key}`);
    for (const [key, one] of Object.entries(object)) {
      const check = Object.hasOwn(allowed, key) ? allowed[key] : undefined;
      if (check === undefined) {
        throw new Error(`unknown field ${JSON.stringify(at(key))}; known are ${Object.keys(allowed).join(', ')}`);
      }
      check(one, at(key));
    }
    for (const key of required) if (object[key] === undefined) throw new Error(`${at(key)}: is missing`);
  };
}

function asObject(value: unknown, path: string): Record<string, unknown> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  throw new Error(`${path === '' ? '' : `${path}: `}must be an object`);
}

const plainFields: Readonly<Record<string, Check>> = {
  pull: checkFields({ afterMs: checkMilliseconds, error: checkText }),
  startMs: checkMilliseconds,
  ready: checkBoolean,
  readyAfterMs: checkMilliseconds,
  exit: checkFields({ code: checkExitCode, afterMs: checkMilliseconds, reason: checkText, message: checkText }, [
    'code',
  ]),
  stop: checkFields({ afterMs: checkMilliseconds, code: checkExitCode }),
  log: checkList(checkText),
  cpu: checkQuantity,
  memory: checkQuantity,
  listen: checkList(checkPort),
};
const checkConditional = checkMap(checkFields(plainFields));
const containerFields = { ...plainFields, images: checkConditional, withoutEnv: checkConditional };
const checkPod = checkFields({ ...containerFields, containers: checkMap(checkFields(containerFields)) });

/** Validates a PodBehaviour. @throws {Error} with the path of the first invalid field */
export function validatePodBehaviour(value: unknown): asserts value is PodBehaviour {
  checkPod(value, '');
}
