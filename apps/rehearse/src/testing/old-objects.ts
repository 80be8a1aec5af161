// Builds the objects of a cluster for the tests of migrations.
import { resources } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { MigrationCheck } from '@wherry/rehearsal/migration/report';
import { compareDistributions } from '../migration/check-migration.ts';
import { OldCluster } from '../migration/old-cluster.ts';

/** @param key NAME or NAMESPACE/NAME */
export function object(kind: string, key: string, fields: object = {}, metadata: object = {}): KubeObject {
  const [name = '', namespace] = key.split('/').toReversed();
  const resource = resources.find((one) => one.kind === kind);
  const apiVersion = resource?.group ? `${resource.group}/${resource.version}` : 'v1';
  return { apiVersion, kind, metadata: { name, namespace, ...metadata }, ...fields };
}

export function deployment(spec: object, key = 'lab/web', metadata: object = {}): KubeObject {
  return object('Deployment', key, { spec: { template: { spec: { containers: [], ...spec } } } }, metadata);
}

export function k3sServer(args: readonly string[] = [], spec: object = {}): KubeObject {
  const labels = {
    'kubernetes.io/hostname': 'server',
    'node-role.kubernetes.io/control-plane': 'true',
    'node-role.kubernetes.io/master': 'true',
    'node.kubernetes.io/instance-type': 'k3s',
    disk: 'ssd',
  };
  const annotations = { 'k3s.io/node-args': JSON.stringify(['server', ...args]) };
  return object('Node', 'server', { spec }, { labels, annotations });
}

export function compare(objects: readonly KubeObject[], customObjects: readonly KubeObject[] = []): MigrationCheck {
  const inventory = { nowMs: 0, version: '', objects, customObjects, servedKinds: ['batch/v1beta1/CronJob'], gaps: [] };
  return compareDistributions(new OldCluster(inventory), inventory);
}

/** Returns each finding as `LEVEL REASON NAME`. */
export function findingsOf(...lists: Parameters<typeof compare>): string[] {
  return compare(...lists).findings.map((one) => `${one.level} ${one.reason} ${one.object?.name ?? 'cluster'}`);
}
