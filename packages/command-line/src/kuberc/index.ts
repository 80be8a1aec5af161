export { requireKuberc } from './location.ts';
export {
  emptyPreference,
  type FlagDefault,
  type Preference,
  preferenceProblem,
  preferenceVersion,
} from './preference.ts';
export { readKuberc } from './read-kuberc.ts';
