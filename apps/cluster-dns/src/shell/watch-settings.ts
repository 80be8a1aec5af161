import type { ConfigMap, Node } from '@wherry/api';
import { EventRecorder, Informer, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { HostNames } from '../core/host-names.ts';
import type { ActiveSettings } from './active-settings.ts';
import { configMaps, nodes } from './resources.ts';

export interface SettingsWatchOptions {
  readonly settings: ActiveSettings;
  readonly hostNames: HostNames;
  readonly log: Logger;
}

const configMap = { namespace: 'kube-system', fieldSelector: 'metadata.name=cluster-dns' };

/** Follows the ConfigMap with the settings, and the addresses of the nodes, until the signal aborts. */
export async function watchSettings(
  client: RestClient,
  { settings, hostNames, log }: SettingsWatchOptions,
  signal: AbortSignal,
): Promise<void> {
  // During an upgrade, this version can start before the add-on has its new roles. It must become ready without them.
  const forbidden = Promise.withResolvers<void>();
  const onError = (resource: string) => (error: unknown, delayMs: number) => {
    log.warn({ err: error, resource, delayMs }, 'list or watch failed');
    if ((error as { code?: unknown }).code === 403) forbidden.resolve();
  };
  const events = new EventRecorder(client, 'cluster-dns', {
    onError: (error) => log.warn({ err: error }, 'event not written'),
  });
  const update = (object: ConfigMap): void => {
    const problem = settings.update(object.data ?? {});
    if (problem !== undefined) events.event(object, 'Warning', 'InvalidSettings', problem);
  };
  const maps = new Informer(client, configMaps, { ...configMap, onError: onError('configmaps') });
  maps.addHandler({ onAdd: update, onUpdate: (_old, object) => update(object), onDelete: () => settings.update({}) });
  const hosts = new Informer(client, nodes, { transform: withAddressesOnly, onError: onError('nodes') });
  hosts.addHandler({
    onAdd: (node) => hostNames.setNode(node),
    onUpdate: (_old, node) => hostNames.setNode(node),
    onDelete: (node) => hostNames.removeNode(node),
  });
  const listed = Promise.all([maps.waitForSync(signal), hosts.waitForSync(signal)]);
  const loaded = Promise.race([listed, forbidden.promise]).then(
    () => {
      if (!settings.isLoaded) settings.update({});
    },
    (error: unknown) => {
      if (!signal.aborted) throw error;
    },
  );
  await Promise.all([maps.run(signal), hosts.run(signal), loaded]);
}

function withAddressesOnly({ apiVersion, kind, metadata: { name, uid, resourceVersion }, status }: Node): Node {
  return {
    apiVersion,
    kind,
    metadata: { name, uid, resourceVersion },
    spec: {},
    status: { addresses: status?.addresses },
  };
}
