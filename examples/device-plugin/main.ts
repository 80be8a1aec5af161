// A device plugin that offers dice. Each file in a directory is one die, and a file with the text "broken" is unhealthy.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { GrpcClient, GrpcServer, type Handlers } from '@wherry/grpc';
import {
  type Device,
  devicePluginService,
  devicePluginVersion,
  deviceRegistrationService,
} from '@wherry/grpc/kubelet-plugins/devices';

const resourceName = 'example.com/dice';
const endpoint = 'dice.sock';

const { values: flags } = parseArgs({
  options: {
    // The kubelet mounts the files by this path, so it must be the same on the host.
    'dice-dir': { type: 'string', default: '/var/lib/dice' },
    'plugin-dir': { type: 'string', default: '/var/lib/kubelet/device-plugins' },
  },
});

function listDice(): Device[] {
  const files = readdirSync(flags['dice-dir'], { withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ name }) => ({ ID: name, health: isHealthy(name) ? 'Healthy' : 'Unhealthy' }));
}

function isHealthy(name: string): boolean {
  try {
    return !readFileSync(join(flags['dice-dir'], name), 'utf8').includes('broken');
  } catch (error) {
    // An error would end the stream to the kubelet, and with it all other dice.
    console.error(`not readable: ${(error as Error).message}`);
    return false;
  }
}

const handlers: Handlers<typeof devicePluginService.methods> = {
  // A plugin can also ask for the calls GetPreferredAllocation and PreStartContainer.
  GetDevicePluginOptions: () => ({}),

  // The kubelet keeps this stream open. It writes the numbers of all and of healthy devices to the Node.
  async ListAndWatch(_, send, signal) {
    let sent = '';
    while (!signal.aborted) {
      const devices = listDice();
      if (JSON.stringify(devices) !== sent) send({ devices });
      sent = JSON.stringify(devices);
      await sleep(500);
    }
  },

  // The kubelet chooses the devices of a container, and remembers them. The plugin only describes how to reach them.
  Allocate({ containerRequests }) {
    const containerResponses = containerRequests.map(({ devicesIds: ids }) => {
      console.log(`allocated ${ids.join()}`);
      return {
        envs: { DICE: ids.toSorted().join() },
        devices: ids.map((id) => ({ hostPath: '/dev/urandom', containerPath: `/dev/die-${id}`, permissions: 'r' })),
        mounts: ids.map((id) => ({
          hostPath: join(flags['dice-dir'], id),
          containerPath: `/etc/dice/${id}`,
          readOnly: true,
        })),
      };
    });
    return { containerResponses };
  },
};

/** Serves one run of the kubelet. A kubelet that starts removes the socket, and knows no plugins. */
async function serve(): Promise<void> {
  const socket = join(flags['plugin-dir'], endpoint);
  using server = new GrpcServer().add(devicePluginService, handlers);
  await server.listen(socket);
  const kubeletSocket = join(flags['plugin-dir'], 'kubelet.sock');
  using kubelet = new GrpcClient(`unix://${kubeletSocket}`, deviceRegistrationService, 30_000);
  await kubelet.call('Register', { version: devicePluginVersion, endpoint, resourceName });
  console.log(`registered ${resourceName}`);
  while (existsSync(socket)) await sleep(500);
}

// The first process of a container ignores a signal that has no handler.
process.once('SIGTERM', () => process.exit(0));
for (;;) {
  await serve().catch((error: Error) => console.error(`not registered: ${error.message}`));
  await sleep(500);
}
