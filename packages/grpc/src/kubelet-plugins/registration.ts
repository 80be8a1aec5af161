import { bool, type Decoded, field, message, repeated, string } from '../index.ts';

const pluginInfo = message('PluginInfo', {
  /** CSIPlugin, DevicePlugin or DRAPlugin. */
  type: field(1, string),
  name: field(2, string),
  /** The path of the plugin's socket on the host. Empty if it is the socket of this service. */
  endpoint: field(3, string),
  supportedVersions: repeated(4, string),
});

/** A plugin serves this service on a socket in the kubelet's directory `plugins_registry`. */
export const registrationService = {
  name: 'pluginregistration.Registration',
  methods: {
    GetInfo: { request: message('InfoRequest', {}), response: pluginInfo },
    NotifyRegistrationStatus: {
      request: message('RegistrationStatus', { pluginRegistered: field(1, bool), error: field(2, string) }),
      response: message('RegistrationStatusResponse', {}),
    },
  },
};

export type PluginInfo = Decoded<typeof pluginInfo>;
