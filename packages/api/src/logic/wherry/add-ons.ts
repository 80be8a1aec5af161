/** Names that the installer of add-ons shares with controllers and tools. */
export const addOnNames = {
  /** Label on all objects of an add-on. Its value is the name of the add-on. */
  label: 'wherry.io/add-on',
  /** Field manager of the values in the manifests. */
  fieldManager: 'wherry-addons',
  /** With the value `true`, a Deployment in kube-system runs on two nodes if the cluster has them. */
  redundantAnnotation: 'wherry.io/redundant',
  /** Field manager of the replicas of such a Deployment, after the controller has changed them. */
  redundancyFieldManager: 'wherry-addon-redundancy',
} as const;
