import type { ProxyModel } from './model.ts';
import type { SharedPort } from './service-model.ts';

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
   * Sets whether the host's own connections to a shared port go to the Service. A port stays free for only a few
   * seconds, unless the call is repeated.
   */
  setPortFree(port: SharedPort, isFree: boolean): Promise<void>;
}
