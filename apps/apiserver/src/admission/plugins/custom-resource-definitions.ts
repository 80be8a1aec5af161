import { prepareDefinitionValidation } from '../../schemas/definition/rules.ts';
import type { AdmissionPlugin } from '../plugin.ts';

/**
 * Prepares the validation of CustomResourceDefinitions, which is synchronous and runs later. It loads the validation
 * code and checks large schemas in time slices. This plugin rejects no request.
 */
export const customResourceDefinitionPreparation: AdmissionPlugin = {
  name: 'CustomResourceDefinitionRules',
  concerns: ['apiextensions.k8s.io/customresourcedefinitions'],
  async mutate({ served, operation, object }) {
    if (operation === 'DELETE' || served.resource.plural !== 'customresourcedefinitions') return;
    await prepareDefinitionValidation(object);
  },
};
