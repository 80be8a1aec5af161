/** Functions that compute the phase and the conditions of a pod. Simulated nodes use them too. */
export { podConditions } from './conditions.ts';
export { podPhase } from './phase.ts';
