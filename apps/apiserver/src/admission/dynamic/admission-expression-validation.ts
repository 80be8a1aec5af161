import { invalid } from '@wherry/apimachinery';
import { runWithPauses } from '../../event-loop/time-slices.ts';
import type { AdmissionPlugin } from '../plugin.ts';
import type { AdmissionConfiguration } from './expression-errors.ts';

/** Rejects objects with new CEL expressions that do not compile. Expressions that are already stored remain valid. */
export const admissionExpressionValidation: AdmissionPlugin = {
  name: 'AdmissionExpressions',
  concerns: [
    'admissionregistration.k8s.io/mutatingwebhookconfigurations',
    'admissionregistration.k8s.io/validatingwebhookconfigurations',
    'admissionregistration.k8s.io/mutatingadmissionpolicies',
    'admissionregistration.k8s.io/validatingadmissionpolicies',
    'resource.k8s.io/deviceclasses',
    'resource.k8s.io/resourceclaims',
    'resource.k8s.io/resourceclaimtemplates',
  ],
  async validate({ served, subresource, object, old }) {
    if (object === undefined || subresource !== '' || !hasExpressions(object)) return;
    const errorsOf =
      served.resource.group === 'resource.k8s.io'
        ? (await import('./device-selectors.ts')).deviceSelectorErrors
        : (await import('./expression-errors.ts')).admissionExpressionErrors;
    const errors = await runWithPauses(errorsOf(object, old));
    if (errors.length > 0) throw invalid(served.resource, object.metadata.name, errors);
  },
};

/**
 * Returns true if the object can contain CEL expressions. The CEL engine uses much memory, so it is loaded only for
 * such objects.
 */
function hasExpressions({ spec, webhooks = [] }: AdmissionConfiguration): boolean {
  return spec !== undefined || webhooks.some(({ matchConditions = [] }) => matchConditions.length > 0);
}
