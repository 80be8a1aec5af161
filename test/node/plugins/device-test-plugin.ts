import { once } from 'node:events';
import { GrpcServer, type Handlers } from '@wherry/grpc';
import { devicePluginService } from '@wherry/grpc/kubelet-plugins/devices';
import { registrationService } from '@wherry/grpc/kubelet-plugins/registration';
import { rootDir, type TestNode } from '../../harness/node/node.ts';

export interface TestPlugin extends Disposable {
  /** The kubelet's answers to the registration: `registered`, or an error. */
  readonly answers: readonly string[];
}

/** Serves a plugin with the devices a, b, c and d in the process of the test. It registers through plugins_registry. */
export async function servePlugin(
  node: TestNode,
  name: string,
  handlers: Handlers<typeof devicePluginService.methods>,
  type = 'DevicePlugin',
): Promise<TestPlugin> {
  const answers: string[] = [];
  const server = new GrpcServer()
    .add(registrationService, {
      GetInfo: () => ({ type, name, supportedVersions: ['v1beta1'] }),
      NotifyRegistrationStatus({ pluginRegistered, error }) {
        answers.push(pluginRegistered ? 'registered' : error);
        return {};
      },
    })
    .add(devicePluginService, {
      GetDevicePluginOptions: () => ({}),
      async ListAndWatch(_, send, signal) {
        send({ devices: 'abcd'.split('').map((ID) => ({ ID, health: 'Healthy' })) });
        await once(signal, 'abort');
      },
      ...handlers,
    });
  await server.listen(node.path(`${rootDir}/plugins_registry/${name.replace('/', '-')}.sock`));
  return { answers, [Symbol.dispose]: () => server[Symbol.dispose]() };
}
