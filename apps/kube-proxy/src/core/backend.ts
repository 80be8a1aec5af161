import type { IpFamily, ProxyModel, SharedPort } from '@wherry/service-rules';

/**
 * Makes the kernel route and filter traffic as a model describes.
 *
 * - Calls of `sync()` do not overlap.
 * - Unchanged parts of a model are the same objects as in the previous one. A backend should not write them again.
 * - The state of the kernel stays when the process ends, and the next process takes it over.
 *
 * @example
 * const buildModel = createModelBuilder(config);
 * await backend.sync(buildModel(views), true);
 */
export interface ProxyBackend {
  /**
   * Writes the model to the kernel, and returns fields for the debug log. A full sync also corrects changes by other
   * programs.
   */
  sync(model: ProxyModel, full: boolean): Promise<object>;
  /** @throws {Error} if the kernel cannot give processes of the host priority at shared ports */
  checkPortSharing(): Promise<void>;
  /**
   * Lets the host's own connections to the `free` shared ports go to their Services, and not those to the `used` ones. A
   * port stays free for only a few seconds, unless the call is repeated.
   */
  setFreePorts(free: readonly SharedPort[], used: readonly SharedPort[]): Promise<void>;
}

/** Selects what the cleanup of a mode removes. By default, it removes everything. */
export interface CleanupOptions {
  readonly families?: readonly IpFamily[];
  /** Whether the rules for NetworkPolicies stay. */
  readonly keepPolicies?: boolean;
  /** Command that runs each program, such as ['ip', 'netns', 'exec', 'node1']. */
  readonly prefix?: readonly string[];
}
