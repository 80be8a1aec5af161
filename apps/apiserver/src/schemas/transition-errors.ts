import type { FieldError } from '@wherry/apimachinery';

/** The errors of CEL rules that use `oldSelf`. The set has its own module, because CEL is loaded on demand. */
export const transitionErrors = new WeakSet<FieldError>();
