import { createPrivateKey } from 'node:crypto';
import type { Clock, RestClient } from '@wherry/client';
import {
  selectControllers,
  createControllers,
  flags,
  runControllers as run,
  type Options,
} from '@wherry/controller-manager';
import type { Logger } from '@wherry/daemon';
import type { ClusterCredentials } from '../credentials.ts';
import type { ControllerOptions } from './options.ts';

export interface ComponentContext {
  readonly client: RestClient;
  readonly log: Logger;
  readonly clock: Clock;
  /** Names of the components that are still starting. */
  readonly startingComponents: Set<string>;
}

/** Prepares the controllers without leader election and HTTP server. @throws {Error} for an unknown controller name */
export function prepareControllers(
  options: ControllerOptions,
  credentials: ClusterCredentials,
): (context: ComponentContext, signal: AbortSignal) => Promise<void> {
  const { names = ['*'], ...overrides } = options;
  const defaults = Object.fromEntries(Object.entries(flags).map(([name, { default: value }]) => [name, value]));
  const settings = { ...defaults, ...overrides } as Options;
  const { servingCa: rootCa, clientCa, serviceAccountKey: key } = credentials;
  const files = {
    rootCa,
    signingCa: clientCa.key ? clientCa : undefined,
    tokenKey: key ? createPrivateKey(key) : undefined,
  };
  const enabledControllers = selectControllers(createControllers(settings, files), names);
  return ({ startingComponents, ...context }, signal) => {
    startingComponents.add('controllers');
    const started = (): void => void startingComponents.delete('controllers');
    return run({ ...context, controllers: enabledControllers }, signal, started).finally(started);
  };
}
