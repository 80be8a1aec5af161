// The model without its backends. The simulated network follows it.
export { createModelBuilder } from './core/model.ts';
export type { ServicePort } from './core/service-model.ts';
export { ServiceViews, sliceIndexers } from './shell/service-views.ts';
