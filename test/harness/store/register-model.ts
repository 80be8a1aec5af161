import type { Model } from './linearizability.ts';

/** A model of one key: the operations of clients and their results. */
export type RegisterInput =
  | { type: 'write'; value: string | undefined }
  | { type: 'read' }
  | { type: 'swap'; from: string | undefined; to: string };

export interface RegisterOutput {
  /** For a swap, whether the old value was `from`. */
  ok: boolean;
  /** The result of a read. */
  value?: string | undefined;
}

interface Register {
  value: string | undefined;
}

export const registerModel: Model<Register, RegisterInput, RegisterOutput> = {
  initial: { value: undefined },
  step(state, input, output) {
    switch (input.type) {
      case 'write':
        return { value: input.value };
      case 'read':
        return output === undefined || output.value === state.value ? state : undefined;
      case 'swap': {
        const wins = input.from === state.value;
        if (output !== undefined && output.ok !== wins) return undefined;
        return wins ? { value: input.to } : state;
      }
    }
  },
  keyOf: (state) => (state.value === undefined ? '-' : `=${state.value}`),
};
