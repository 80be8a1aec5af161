import { staticAdmissionSuffix, staticAdmissionSuffixMessage } from '@wherry/api/static-admission';
import { fieldInvalid } from '@wherry/apimachinery';
import type { Strategy } from '../strategy.ts';

/** The strategy of webhook configurations, admission policies and their bindings. */
export const admissionStrategy: Strategy = {
  countsGeneration: true,
  // The shared validation cannot have this rule, because manifests in files must have the suffix.
  async checkNew({ metadata: { name } }) {
    return name.endsWith(staticAdmissionSuffix)
      ? [fieldInvalid('metadata.name', name, staticAdmissionSuffixMessage)]
      : [];
  },
};
