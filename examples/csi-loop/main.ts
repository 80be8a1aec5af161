// A CSI driver whose volumes are files that nodes use as loop devices. README.md explains the flags.
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { quantityValue } from '@wherry/apimachinery';
import { GrpcServer } from '@wherry/grpc';
import { nodeService } from '@wherry/grpc/kubelet-plugins/csi';
import { registrationService } from '@wherry/grpc/kubelet-plugins/registration';
import { controllerHandlers } from './controller.ts';
import { nodeHandlers } from './node.ts';
import { controllerService, identityService } from './protocol.ts';

const name = 'loop.csi.example.com';
const { values: flags } = parseArgs({
  options: {
    'csi-address': { type: 'string', default: `/var/lib/kubelet/plugins/${name}/csi.sock` },
    'node-id': { type: 'string' },
    'pool-dir': { type: 'string', default: '/var/lib/csi-loop' },
    'pool-name': { type: 'string', default: 'default' },
    'max-volume-size': { type: 'string', default: '10Gi' },
    'plugin-registration-path': { type: 'string', default: '/var/lib/kubelet/plugins_registry' },
    'kubelet-registration-path': { type: 'string' },
  },
});
const nodeId = flags['node-id'];
const pool = {
  directory: flags['pool-dir'],
  segments: { [`${name}/pool`]: flags['pool-name'] },
  maxVolumeBytes: quantityValue(flags['max-volume-size']),
};
if (!existsSync(pool.directory)) throw new Error(`--pool-dir: ${pool.directory} does not exist`);

const driver = new GrpcServer().add(identityService, {
  GetPluginInfo: () => ({ name, vendorVersion: '1' }),
  GetPluginCapabilities: () => ({
    capabilities: [
      { service: { type: 'CONTROLLER_SERVICE' } },
      { service: { type: 'VOLUME_ACCESSIBILITY_CONSTRAINTS' } },
      { volumeExpansion: { type: 'ONLINE' } },
    ],
  }),
  Probe: () => ({ ready: { value: true } }),
});
if (nodeId === undefined) driver.add(controllerService, controllerHandlers(pool));
else driver.add(nodeService, nodeHandlers({ ...pool, nodeId }));
mkdirSync(dirname(flags['csi-address']), { recursive: true });
await driver.listen(flags['csi-address']);

// The kubelet watches a directory for sockets, and asks each one where its plugin is. Other drivers leave this job to
// the sidecar node-driver-registrar.
const endpoint = flags['kubelet-registration-path'] ?? flags['csi-address'];
const registration = new GrpcServer().add(registrationService, {
  GetInfo: () => ({ type: 'CSIPlugin', name, endpoint, supportedVersions: ['1.0.0'] }),
  NotifyRegistrationStatus({ pluginRegistered, error }) {
    console.log(pluginRegistered ? 'the kubelet registered the driver' : `the kubelet rejected the driver: ${error}`);
    return {};
  },
});
if (nodeId !== undefined) await registration.listen(join(flags['plugin-registration-path'], `${name}-reg.sock`));

process.once('SIGTERM', () => {
  registration[Symbol.dispose]();
  driver[Symbol.dispose]();
});
