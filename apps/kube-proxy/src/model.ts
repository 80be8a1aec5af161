// The model without its backends. The simulated network follows it.
export { createModelBuilder, type ServicePort } from '@wherry/service-rules';
export { ServiceViews, sliceIndexers } from './shell/service-views.ts';
