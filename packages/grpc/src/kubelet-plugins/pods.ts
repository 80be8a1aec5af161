import { bytes, enumeration, field, message, method, repeated, string } from '../index.ts';

const eventType = enumeration('EventType', ['UNSPECIFIED', 'ADDED', 'MODIFIED', 'DELETED', 'INITIAL_SYNC_COMPLETE']);

/** The kubelet serves this service on `pods-api/pods-api.sock` in its root directory. Each pod is a protobuf message. */
export const podsService = {
  name: 'v1alpha1.Pods',
  methods: {
    ListPods: method('ListPods', {}, { pods: repeated(1, bytes) }),
    GetPod: method('GetPod', { podUID: field(1, string) }, { pod: field(1, bytes) }),
    WatchPods: {
      request: message('WatchPodsRequest', {}),
      response: message('WatchPodsEvent', { type: field(1, eventType), pod: field(2, bytes) }),
      isStream: true,
    },
  },
};
