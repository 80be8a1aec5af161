import { isMap } from '@wherry/apimachinery';
import { formatIp, parseIp } from '@wherry/basics/ip';
import type { Node } from '../../types/core/node.ts';
import type { Service } from '../../types/core/service.ts';

/** The names by which the add-on `shared` and the kubelets exchange the state of its NFS export. */
export const sharedExport = {
  /** Its annotations describe the export. Kubelets watch all Services anyway, so other clusters need no further watch. */
  service: { namespace: 'kube-system', name: 'shared-export' },
  /** Annotation of a Node, which its kubelet writes: an ExportStatus as JSON. */
  statusAnnotation: 'shared.wherry.io/status',
  /**
   * Annotation of a Node with a path. Its kubelet may create this folder once, and then removes the annotation. At all
   * other times, a missing folder means that its disk is not mounted.
   */
  creationAnnotation: 'shared.wherry.io/create-folder',
  port: 2049,
  maxAddresses: 64,
} as const;

export interface SharedExport {
  readonly server: string;
  readonly path: string;
  /** The node that exports the folder. Absent if the server is the owner's. */
  readonly node?: string | undefined;
}

export interface ExportStatus {
  /** The server that the pods of this node cannot reach. The export is open only to nodes that report it. */
  readonly guarded?: string | undefined;
  /** Only on the exporting node: all addresses of the host. */
  readonly addresses?: readonly string[] | undefined;
  /** Only on the exporting node: the path, while it is exported. */
  readonly exported?: string | undefined;
  readonly problem?: string | undefined;
}

const prefix = 'shared.wherry.io/';

export function exportAnnotations({ server, path, node }: SharedExport): Record<string, string> {
  return { [`${prefix}server`]: server, [`${prefix}path`]: path, ...(node && { [`${prefix}node`]: node }) };
}

export function sharedExportOf({ metadata }: Pick<Service, 'metadata'>): SharedExport | undefined {
  const server = metadata.annotations?.[`${prefix}server`];
  const path = metadata.annotations?.[`${prefix}path`];
  const node = metadata.annotations?.[`${prefix}node`];
  return server && path ? { server, path, node } : undefined;
}

/** Any kubelet can write any text to its annotation, so invalid parts are left out. */
export function exportStatusOf(node: Pick<Node, 'metadata'> | undefined): ExportStatus {
  let status: unknown;
  try {
    status = JSON.parse(node?.metadata.annotations?.[sharedExport.statusAnnotation] ?? '{}');
  } catch {
    return {};
  }
  if (!isMap(status)) return {};
  const { guarded, addresses, exported, problem } = status;
  return {
    guarded: asText(guarded),
    addresses: Array.isArray(addresses) ? validAddresses(addresses) : undefined,
    exported: asText(exported),
    problem: asText(problem),
  };
}

export function internalAddressesOf(node: Node): string[] {
  const internal = (node.status?.addresses ?? []).filter(({ type }) => type === 'InternalIP');
  return validAddresses(internal.map(({ address }) => address));
}

/** Returns the values that are IP addresses, in their canonical form. */
export function validAddresses(values: readonly unknown[]): string[] {
  const addresses = values.slice(0, sharedExport.maxAddresses).flatMap((value) => parseIp(asText(value) ?? '') ?? []);
  return [...new Set(addresses.map(formatIp))];
}

function asText(value: unknown): string | undefined {
  return typeof value === 'string' ? value.replaceAll(/\p{C}+/gu, ' ') : undefined;
}
