import { field, message, method, repeated, string } from '../index.ts';

const devices = message('ContainerDevices', { resourceName: field(1, string), deviceIds: repeated(2, string) });

const podResources = message('PodResources', {
  name: field(1, string),
  namespace: field(2, string),
  containers: repeated(3, message('ContainerResources', { name: field(1, string), devices: repeated(2, devices) })),
});

/** The kubelet serves this service on `pod-resources/kubelet.sock` in its root directory. */
export const podResourcesService = {
  name: 'v1.PodResourcesLister',
  methods: {
    List: method('ListPodResources', {}, { podResources: repeated(1, podResources) }),
    Get: method(
      'GetPodResources',
      { podName: field(1, string), podNamespace: field(2, string) },
      { podResources: field(1, podResources) },
    ),
    GetAllocatableResources: method('AllocatableResources', {}, { devices: repeated(1, devices) }),
  },
};
