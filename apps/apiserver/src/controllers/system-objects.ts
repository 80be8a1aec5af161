import { setTimeout as sleep } from 'node:timers/promises';
import type { Health, HealthCheck, Logger } from '@wherry/daemon';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Registry } from '../registry/registry.ts';
import type { ServiceRanges } from '../registry/services/ip-range.ts';
import { runAtStart } from '../storage/background-tasks.ts';
import { ensureClusterObjects, ensureSystemNamespaces } from './cluster-objects.ts';
import { reconcileDefaultRoles } from './default-roles.ts';
import { reconcileKubernetesService } from './kubernetes-service.ts';
import type { LiveApiservers } from './live-apiservers.ts';
import { addUpstreamChecks } from './start-hooks.ts';

const leaveMs = 1_000;

interface SystemObjectsOptions {
  readonly registry: ServerRegistry;
  readonly serviceIps: ServiceRanges;
  readonly apiservers: LiveApiservers;
  readonly log: Logger;
}

/**
 * Creates and restores the objects that every cluster needs, such as the system namespaces, the default roles and the
 * Service default/kubernetes.
 */
export class SystemObjects {
  readonly #options: SystemObjectsOptions;
  #areRolesPending = false;

  constructor(options: SystemObjectsOptions) {
    this.#options = options;
  }

  /**
   * Creates the missing objects at the start. Retries while the store has no leader. If the store is full, the start
   * continues, and reconcile() creates them later.
   * @param rbac true if the default roles are needed
   * @param done is updated after each step
   */
  async create(rbac: boolean, done: StartupProgress, stopping: AbortSignal): Promise<void> {
    const { registry, serviceIps, log } = this.#options;
    await runAtStart('system-objects', log, stopping, async () => {
      const namespacesWritten = ensureSystemNamespaces(registry, registry.now());
      const rolesWritten = rbac ? this.#reconcileRoles() : Promise.resolve();
      await Promise.all([namespacesWritten, rolesWritten.then(() => (done.roles = true))]);
      await this.#publishApiservers();
      await ensureClusterObjects(registry, serviceIps, registry.now());
    });
    done.roles = true;
    done.systemObjects = true;
  }

  /** Restores objects that were deleted or changed, and renews this apiserver's lease. */
  async reconcile(): Promise<void> {
    const { registry, serviceIps } = this.#options;
    await ensureSystemNamespaces(registry, registry.now());
    if (this.#areRolesPending) await this.#reconcileRoles();
    await this.#publishApiservers();
    await ensureClusterObjects(registry, serviceIps, registry.now());
  }

  /**
   * Removes this apiserver from the endpoints of the Service default/kubernetes. Gives up after leaveMs; the lease
   * then expires.
   */
  async leave(): Promise<void> {
    const { apiservers, log } = this.#options;
    const left = async (): Promise<void> => {
      await apiservers.leave();
      const others = await apiservers.list();
      if (others.length > 0) await this.#reconcileService(others);
    };
    const tried = left().catch((error: unknown) =>
      log.warn({ err: error }, 'apiserver was not removed from the endpoints'),
    );
    await Promise.race([tried, sleep(leaveMs, undefined, { ref: false })]);
  }

  async #reconcileRoles(): Promise<void> {
    const { registry } = this.#options;
    this.#areRolesPending = true;
    await reconcileDefaultRoles(registry, registry.now());
    this.#areRolesPending = false;
  }

  async #publishApiservers(): Promise<void> {
    const { apiservers } = this.#options;
    await apiservers.renew();
    await this.#reconcileService(await apiservers.list());
  }

  #reconcileService(apiservers: Awaited<ReturnType<LiveApiservers['list']>>): Promise<void> {
    const { registry, serviceIps } = this.#options;
    return reconcileKubernetesService(registry, { apiservers, serviceIps: serviceIps[0] }, registry.now());
  }
}

/** The completed steps of the start. /readyz fails until all are complete. */
interface StartupProgress {
  systemObjects: boolean;
  /** True when the default RBAC roles and bindings exist. */
  roles: boolean;
}

/**
 * Adds the apiserver's checks to /healthz, /livez and /readyz, with upstream's names.
 * @param rbac true if the default roles are needed
 * @returns the progress that the checks read
 */
export function addStartupChecks(
  { health, log }: { readonly health: Health; readonly log: Logger },
  registry: Registry,
  rbac: boolean,
  stopping: AbortSignal,
): StartupProgress {
  const done: StartupProgress = { systemObjects: false, roles: false };
  const hasCaches: HealthCheck = () => registry.hub.ready || 'the caches are not filled';
  const hasObjects: HealthCheck = () => done.systemObjects || 'not finished';
  health.addCheck('caches-synced', hasCaches);
  health.addCheck('poststarthook/start-system-namespaces', hasObjects, { live: false });
  addUpstreamChecks(health, log, hasCaches, hasObjects);
  if (rbac) health.addCheck('poststarthook/rbac/bootstrap-roles', () => done.roles || 'not finished');
  health.addCheck('shutdown', () => !stopping.aborted || 'process is shutting down', { live: false });
  return done;
}
