import type { KubeObject } from '@wherry/apimachinery';

/** Everything that the check of a migration knows of the old cluster. It has no Secrets. */
export interface Inventory {
  readonly nowMs: number;
  /** Such as `v1.31.4+k3s1`. */
  readonly version: string;
  /** The objects of built-in kinds. Most ConfigMaps have only the IP addresses of their values. */
  readonly objects: readonly KubeObject[];
  /** The metadata of custom resources. */
  readonly customObjects: readonly KubeObject[];
  /** The built-in kinds of the server in all their versions, such as `batch/v1beta1/CronJob`. */
  readonly servedKinds: readonly string[];
  /** One sentence for each part that could not be read. */
  readonly gaps: readonly string[];
}

/** The part of k3s's HelmChart that an inventory keeps. */
export interface HelmChart extends KubeObject {
  readonly targetNamespace: string | undefined;
  /** Whether the chart is a part of k3s. */
  readonly isBundled: boolean;
}

export interface MigrationRequest {
  readonly inventory: Inventory;
  readonly timeoutMs: number;
}

export const helmApiVersion = 'helm.cattle.io/v1';

/** k3s's controllers record the owner of an object in these annotations. */
export const k3sOwner = {
  kind: 'objectset.rio.cattle.io/owner-gvk',
  name: 'objectset.rio.cattle.io/owner-name',
} as const;
