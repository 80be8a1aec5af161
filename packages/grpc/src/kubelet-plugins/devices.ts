import { bool, type Decoded, field, int32, message, method, repeated, string, stringMap } from '../index.ts';

/** The only version of the device plugin API. */
export const devicePluginVersion = 'v1beta1';

const empty = message('Empty', {});

/** The kubelet serves this service on `device-plugins/kubelet.sock` in its root directory. */
export const deviceRegistrationService = {
  name: 'v1beta1.Registration',
  methods: {
    Register: {
      request: message('RegisterRequest', {
        version: field(1, string),
        /** The name of the plugin's socket, in the directory of the kubelet's socket. */
        endpoint: field(2, string),
        resourceName: field(3, string),
      }),
      response: empty,
    },
  },
};

/** `health` is Healthy or Unhealthy. */
const device = message('Device', { ID: field(1, string), health: field(2, string) });

const preferenceRequest = message('ContainerPreferredAllocationRequest', {
  availableDeviceIDs: repeated(1, string),
  mustIncludeDeviceIDs: repeated(2, string),
  allocationSize: field(3, int32),
});

const containerAllocation = message('ContainerAllocateResponse', {
  envs: stringMap(1),
  mounts: repeated(
    2,
    message('Mount', { containerPath: field(1, string), hostPath: field(2, string), readOnly: field(3, bool) }),
  ),
  devices: repeated(
    3,
    message('DeviceSpec', {
      containerPath: field(1, string),
      hostPath: field(2, string),
      permissions: field(3, string),
    }),
  ),
  annotations: stringMap(4),
  cdiDevices: repeated(5, message('CDIDevice', { name: field(1, string) })),
});

/** A device plugin serves this service on its own socket. */
export const devicePluginService = {
  name: 'v1beta1.DevicePlugin',
  methods: {
    GetDevicePluginOptions: {
      request: empty,
      response: message('DevicePluginOptions', {
        preStartRequired: field(1, bool),
        getPreferredAllocationAvailable: field(2, bool),
      }),
    },
    /** Each response is the complete list. */
    ListAndWatch: {
      request: empty,
      response: message('ListAndWatchResponse', { devices: repeated(1, device) }),
      isStream: true,
    },
    GetPreferredAllocation: method(
      'PreferredAllocation',
      { containerRequests: repeated(1, preferenceRequest) },
      {
        containerResponses: repeated(
          1,
          message('ContainerPreferredAllocationResponse', { deviceIDs: repeated(1, string) }),
        ),
      },
    ),
    Allocate: method(
      'Allocate',
      { containerRequests: repeated(1, message('ContainerAllocateRequest', { devicesIds: repeated(1, string) })) },
      { containerResponses: repeated(1, containerAllocation) },
    ),
    PreStartContainer: method('PreStartContainer', { devicesIds: repeated(1, string) }, {}),
  },
};

export type Device = Decoded<typeof device>;
/** The settings that give a container access to its devices. */
export type ContainerAllocation = Decoded<typeof containerAllocation>;
