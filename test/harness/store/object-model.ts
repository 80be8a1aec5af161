import type { Model } from './linearizability.ts';

/**
 * A model of one API object: the operations of clients and their results. Every value is written by only one operation.
 */
export type ObjectInput =
  | { type: 'read' }
  | { type: 'create'; value: string }
  /** `from` is the resourceVersion in the update. Without it, the update applies to any version. */
  | { type: 'update'; value: string; from?: number | undefined }
  | { type: 'delete' };

export type ObjectOutput =
  /** The result of a read. */
  | { outcome: 'read'; value: string; version: number }
  /** `version` is undefined for a deletion. */
  | { outcome: 'done'; version?: number | undefined }
  /** The responses 404, 409 AlreadyExists and 409 Conflict. */
  | { outcome: 'missing' | 'exists' | 'conflict' };

interface Stored {
  /** Undefined if the object does not exist. */
  value: string | undefined;
  /** The resourceVersion. If `exact` is false, the real one is greater. */
  version: number;
  /** False after a deletion, and after a write without a response until its value is read. */
  exact: boolean;
}

/**
 * An object and its resourceVersion. The version increases with every change, also across a deletion and a new
 * creation.
 */
export const objectModel: Model<Stored, ObjectInput, ObjectOutput> = {
  initial: { value: undefined, version: 0, exact: false },
  step(state, input, output) {
    if (output === undefined) return unanswered(state, input);
    const there = state.value !== undefined;
    switch (output.outcome) {
      case 'missing':
        return there || input.type === 'create' ? undefined : state;
      case 'exists':
        return there && input.type === 'create' ? state : undefined;
      case 'conflict':
        return there && asksForAnother(state, input) ? state : undefined;
      case 'read':
        if (state.value !== output.value) return undefined;
        if (state.exact ? state.version !== output.version : state.version >= output.version) return undefined;
        return { ...state, version: output.version, exact: true };
      case 'done':
        return done(state, input, output.version);
    }
  },
  keyOf: ({ value, version, exact }) => `${value ?? '-'} ${exact ? '=' : '>'}${version}`,
};

function done(state: Stored, input: ObjectInput, version: number | undefined): Stored | undefined {
  const there = state.value !== undefined;
  if (input.type === 'delete') return there ? { ...state, value: undefined, exact: false } : undefined;
  if (input.type === 'read' || there === (input.type === 'create') || asksForAnother(state, input)) return undefined;
  if (version === undefined || version <= state.version) return undefined;
  return { value: input.value, version, exact: true };
}

/** Returns the state if an operation without a response has an effect. */
function unanswered(state: Stored, input: ObjectInput): Stored {
  const there = state.value !== undefined;
  if (input.type === 'read' || there === (input.type === 'create') || asksForAnother(state, input)) return state;
  return { ...state, value: input.type === 'delete' ? undefined : input.value, exact: false };
}

/**
 * Whether an update contains another version than the current one. A client can only know versions that it has read,
 * and then the version is exact here.
 */
function asksForAnother(state: Stored, input: ObjectInput): boolean {
  if (input.type !== 'update' || input.from === undefined) return false;
  return !state.exact || state.version !== input.from;
}
