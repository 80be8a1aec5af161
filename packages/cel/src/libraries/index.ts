import { Environment } from '../language/environment.ts';
import { registerAddresses } from './addresses.ts';
import { registerConversions } from './conversions.ts';
import { registerFormats } from './formats.ts';
import { registerLists } from './lists.ts';
import { registerOperators } from './operators.ts';
import { registerOptionals } from './optionals.ts';
import { registerQuantities } from './quantities.ts';
import { registerStrings } from './strings.ts';
import { registerTimes } from './times.ts';
import { registerUrls } from './urls.ts';
import { registerVersions } from './versions.ts';

/**
 * The functions and types that all expressions in Kubernetes objects can use. Variables are declared in environments
 * that extend this one.
 */
export const kubernetesEnvironment = new Environment();

for (const register of [
  registerOperators,
  registerConversions,
  registerOptionals,
  registerStrings,
  registerLists,
  registerTimes,
  registerUrls,
  registerQuantities,
  registerAddresses,
  registerFormats,
  registerVersions,
])
  register(kubernetesEnvironment);
