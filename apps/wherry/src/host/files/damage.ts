/** Missing or damaged files of a host. Either Wherry can rebuild them, or their owner must apply a remedy. */
export type Damage = {
  readonly files: readonly string[];
  /** A sentence that contains the paths. */
  readonly problem: string;
} & (
  | { rebuild(now: Date): void | Promise<void>; readonly remedy?: undefined }
  | { readonly remedy: string; readonly rebuild?: undefined }
);
