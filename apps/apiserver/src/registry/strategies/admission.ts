import { staticAdmissionSuffix, staticAdmissionSuffixMessage } from '@wherry/api';
import { fieldInvalid } from '@wherry/apimachinery';
import type { Strategy } from '../strategy.ts';

/** The strategy of webhook configurations, admission policies and their bindings. */
export const admissionStrategy: Strategy = {
  countsGeneration: true,
  // This rule is no part of the validation, which also applies to the objects from files.
  async checkNew({ metadata: { name } }) {
    return name.endsWith(staticAdmissionSuffix)
      ? [fieldInvalid('metadata.name', name, staticAdmissionSuffixMessage)]
      : [];
  },
};
