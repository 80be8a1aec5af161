/** Names that the installer of add-ons shares with the controller that keeps their pods on two nodes. */
export const addOnNames = {
  /** Field manager of the values in the manifests. */
  fieldManager: 'wherry-addons',
  /** With the value `true`, a Deployment in kube-system runs on two nodes if the cluster has them. */
  redundantAnnotation: 'wherry.io/redundant',
  /** Field manager of the replicas of such a Deployment, after the controller has changed them. */
  redundancyFieldManager: 'wherry-addon-redundancy',
} as const;
