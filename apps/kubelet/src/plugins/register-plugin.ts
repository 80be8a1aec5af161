import { GrpcClient } from '@wherry/grpc';
import { registrationService } from '@wherry/grpc/kubelet-plugins/registration';
import type { PluginHandlers } from './plugin-handler.ts';

const timeoutMs = 10_000;

/** Asks the plugin on a socket for its type, passes it to the handler, and reports the result to the plugin. */
export async function registerPlugin(socket: string, handlers: PluginHandlers, gone: AbortSignal): Promise<string> {
  using client = new GrpcClient(`unix://${socket}`, registrationService, timeoutMs);
  const { type, name, endpoint, supportedVersions } = await client.call('GetInfo', {});
  try {
    const handler = handlers.get(type);
    if (handler === undefined) throw new Error(`no handler registered for plugin type: ${type} at socket ${socket}`);
    await handler({ name, endpoint: endpoint || socket, supportedVersions }, gone);
  } catch (error) {
    const message = `RegisterPlugin error -- plugin registration failed with err: ${(error as Error).message}`;
    // The stock registrar exits when it receives an error, so its answer may be lost.
    await Promise.allSettled([client.call('NotifyRegistrationStatus', { pluginRegistered: false, error: message })]);
    throw error;
  }
  await client.call('NotifyRegistrationStatus', { pluginRegistered: true });
  return name;
}
