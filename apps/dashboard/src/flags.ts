import { booleanFlag, integerFlag, stringFlag, type FlagTable } from '@wherry/daemon';

export const dashboardFlags = {
  kubeconfig: stringFlag('Path to the kubeconfig file; if not set, $KUBECONFIG or ~/.kube/config is used'),
  context: stringFlag('The name of the kubeconfig context to use'),
  namespace: stringFlag('The namespace in which the page starts; defaults to the namespace of the context'),
  clusterName: stringFlag('The name of the cluster that the page shows; defaults to the name of the context'),
  connectionFromStdin: booleanFlag(
    'Read the addresses and credentials of the cluster from standard input, and stop when it is closed. "wherry dashboard" uses this',
    false,
  ),
  login: booleanFlag(
    'Ask each user for a bearer token, instead of using the credentials of a kubeconfig. For a dashboard in a pod',
    false,
  ),
  bindAddress: stringFlag(
    'The IP address to listen on; 0.0.0.0 includes IPv6 if the pod has an IPv6 address',
    '127.0.0.1',
  ),
  port: integerFlag('The port to listen on. Set to 0 to pick a random port', 0, { max: 65_535 }),
} satisfies FlagTable;
