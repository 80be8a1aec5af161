import type { KubeObject } from '@wherry/apimachinery';
import type { Reason } from './reasons.ts';
import { sentence, titleOf } from './wording.ts';

export interface ObjectRef {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

export interface AffectedObject extends ObjectRef {
  /** The next object on the way to the fault. Objects that have the fault themselves have none. */
  readonly because?: ObjectRef | undefined;
  /** Set if the object may look healthy: it only needs a broken one, or will fail later. */
  readonly isIndirect?: true;
}

/** The levels of confidence, from the highest to the lowest. */
export const confidenceMeanings = {
  certain: 'Certain. The objects confirm the cause.',
  likely: 'Likely. The cause fits, but the image and the program were not examined.',
  possible: 'Possible. Other causes have the same symptom.',
  unknown: 'Unknown. This is only the symptom: no setting explains it.',
} as const;

export type Confidence = keyof typeof confidenceMeanings;

export interface Explanation {
  /** Name of the cause for programs, such as `Crash`. */
  readonly reason: Reason;
  /** A few sentences. */
  readonly cause: string;
  /** Set for the failures of programs, probes and hooks, whose cause has to be inferred. */
  readonly confidence?: Confidence | undefined;
  readonly evidence: readonly string[];
  /** Commands and comments, one on each line. Words in capitals are for the user to replace. */
  readonly repair: string;
}

/** One root cause, with all objects that it affects. */
export interface Finding extends Explanation {
  /** The way from the object that a user would look at to the object at fault. */
  readonly chain: readonly ObjectRef[];
  readonly affected: readonly AffectedObject[];
}

/** A problem whose cause is in the object itself. */
export interface Fault extends Explanation {
  readonly object: ObjectRef;
  /** Faults with the same reason and part are one finding if their objects have the same owner. */
  readonly part?: string | undefined;
  /** Whether to drop the fault if another one explains the object. */
  readonly isLastResort?: boolean;
  /** Whether to drop the fault if that of another object explains this object. */
  readonly mayBeSymptom?: boolean;
  /** The object that is missing or incomplete, and that an operator may have to write. */
  readonly lacks?: ObjectRef;
  /**
   * Set if the object is not broken. `note` and `notReady` are lists of the report. An `upcoming` fault is a finding
   * about an object that works now, and will fail unless somebody acts.
   */
  readonly level?: 'note' | 'notReady' | 'upcoming' | undefined;
  /** The object whose end causes an upcoming fault, and that an operator may have to renew. */
  readonly expires?: ObjectRef;
  /** The object that should prevent an upcoming fault. If a finding affects that object, the fault becomes its evidence. */
  readonly preventedBy?: ObjectRef | undefined;
  /** Objects that only this fault of the object affects. */
  readonly affects?: readonly ObjectRef[];
}

/** A problem of `object` that every fault of `because` explains. */
export interface Symptom {
  readonly object: ObjectRef;
  readonly because: ObjectRef;
  /** Sentences for the findings that reach the object in this way. */
  readonly evidence?: readonly string[];
  /** A side effect adds the object to a finding, but explains none of its own faults and spreads no further. */
  readonly isSideEffect?: boolean;
}

export type Observation = Fault | Symptom;

export function refOf({ kind = '', metadata: { name, namespace } }: KubeObject): ObjectRef {
  return namespace ? { kind, name, namespace } : { kind, name };
}

export function keyOf({ kind, namespace = '', name }: ObjectRef): string {
  return `${kind}/${namespace}/${name}`;
}

export function faultOf(object: KubeObject, explanation: Omit<Fault, 'object'>): Fault {
  return { object: refOf(object), ...explanation };
}

/** Returns a note whose sentence begins with the title of the object. */
export function noteOn(object: KubeObject, reason: Reason, text: string, repair: string): Fault {
  const cause = `${titleOf(object)} ${sentence(text)}`;
  return faultOf(object, { level: 'note', reason, part: text, cause, evidence: [], repair });
}

export function symptomOf(object: KubeObject, because: KubeObject): Symptom {
  return { object: refOf(object), because: refOf(because) };
}

/** Formats a reference as commands take it: `deployment/web`. */
export function formatRef({ kind, name }: ObjectRef): string {
  return `${kind.toLowerCase()}/${name}`;
}
