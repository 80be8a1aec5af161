import { metricsGroup, metricsVersions } from './metrics-objects.ts';

const verbs = ['get', 'list'];
const resources = [
  { name: 'nodes', singularName: '', namespaced: false, kind: 'NodeMetrics', verbs },
  { name: 'pods', singularName: '', namespaced: true, kind: 'PodMetrics', verbs },
];
const versions = metricsVersions.map((version) => ({ groupVersion: `${metricsGroup}/${version}`, version }));
const apiGroup = { name: metricsGroup, versions, preferredVersion: versions[0] };
const resourceLists = versions.map(({ groupVersion }) => ({
  kind: 'APIResourceList',
  apiVersion: 'v1',
  groupVersion,
  resources,
}));

/** The discovery documents of the API, by path. */
export const discoveryDocuments: Readonly<Record<string, object>> = {
  '/apis': { kind: 'APIGroupList', apiVersion: 'v1', groups: [apiGroup] },
  [`/apis/${metricsGroup}`]: { kind: 'APIGroup', apiVersion: 'v1', ...apiGroup },
  ...Object.fromEntries(resourceLists.map((list) => [`/apis/${list.groupVersion}`, list])),
};
