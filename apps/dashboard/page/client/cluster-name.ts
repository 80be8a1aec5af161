/** Returns the name of the cluster, which is usually that of the kubeconfig's context. Empty if it is not known. */
export function clusterName(): string {
  return decodeURIComponent(document.documentElement.dataset['cluster'] ?? '');
}
