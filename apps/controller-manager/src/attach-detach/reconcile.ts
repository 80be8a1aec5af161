import {
  allowsMultiAttach,
  uniqueVolumeName,
  isNodeOutOfService,
  isNodeReady,
  type Node,
  type VolumeAttachment,
} from '@wherry/api';
import { attachedVolumeAnnotation } from '../runner/indexes.ts';
import type { CreateStep, DeleteStep, PatchStep, Plan, PlannedEvent } from '../runner/plan.ts';
import { attachFailed, attachSucceeded, multiAttachRefused } from './events.ts';
import { attachedVolumesOf, isManaged, listAsAttached, unlistAsAttached } from './node-volumes.ts';
import { attachmentName, type AttachMemory, type AttachView, type VolumeUser } from './view.ts';

export interface DetachOptions {
  /** Whether a volume is detached from a node that is not ready, if its kubelet does not release it in time. */
  readonly forcesDetachOnTimeout: boolean;
}

const resource = 'volumeattachments.storage.k8s.io';
const maxWaitForUnmountMs = 6 * 60_000;
/** The time after which a silent attacher is reported, and the interval of further reports. */
const attachTimeoutMs = 2 * 60_000;

/**
 * Attaches a volume to the nodes whose pods need it, and detaches it from the others.
 *
 * A kubelet lists a volume in status.volumesInUse, and mounts it only if it then finds it in status.volumesAttached.
 * This controller removes it from that list before it deletes the VolumeAttachment, provided that the Node has not
 * changed. So one of the two always sees the write of the other.
 */
export function reconcileAttachments(view: AttachView, options: DetachOptions, now: number): Plan<AttachMemory> {
  const round = new Round(view, options, now);
  // The oldest pod gets a volume that only one node can have.
  const users = view.users.toSorted((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1));
  const usersByNode = Map.groupBy(users, ({ pod }) => pod.spec.nodeName ?? '');
  for (const [name, node] of view.nodes) if (!usersByNode.has(name)) round.detach(name, node);
  for (const [name, usersOfNode] of usersByNode) {
    // A deleted node keeps its attachment as long as it has pods, because it may register again.
    const node = view.nodes.get(name);
    if (isManaged(node)) round.attach(node, usersOfNode);
  }
  return round.plan();
}

/** Collects the steps for one volume, node by node. */
class Round {
  readonly #view: AttachView;
  readonly #options: DetachOptions;
  readonly #now: number;
  readonly #volumeName: string;
  readonly #isExclusive: boolean;
  readonly #attachments: ReadonlyMap<string, VolumeAttachment>;
  /** The nodes with an attachment in any state, including those that this round creates. */
  readonly #attachedTo: Set<string>;
  /** The nodes whose kubelets may mount the volume. */
  readonly #listedBy = new Set<string>();
  readonly #unwantedSince = new Map<string, number>();
  readonly #patch: PatchStep[] = [];
  readonly #create: CreateStep[] = [];
  readonly #delete: DeleteStep[] = [];
  readonly #events: PlannedEvent[] = [];
  #requeueAfterMs: number | undefined;

  constructor(view: AttachView, options: DetachOptions, now: number) {
    this.#view = view;
    this.#options = options;
    this.#now = now;
    this.#volumeName = uniqueVolumeName(view.id);
    this.#isExclusive = isExclusive(view);
    this.#attachments = new Map(view.attachments.map((attachment) => [attachment.metadata.name, attachment]));
    this.#attachedTo = new Set(view.attachments.map(({ spec }) => spec.nodeName));
    for (const [name, node] of view.nodes)
      if (attachedVolumesOf(node).includes(this.#volumeName)) this.#listedBy.add(name);
  }

  plan(): Plan<AttachMemory> {
    const attachedTo = [...this.#attachedTo];
    return {
      patch: this.#patch,
      create: this.#create,
      delete: this.#delete,
      events: this.#events,
      requeueAfterMs: this.#requeueAfterMs,
      remember: attachedTo.length === 0 ? undefined : { attachedTo, unwantedSince: this.#unwantedSince },
    };
  }

  attach(node: Node, users: readonly VolumeUser[]): void {
    const nodeName = node.metadata.name;
    const attachment = this.#attachmentOn(nodeName);
    if (isUsable(attachment)) {
      if (this.#listedBy.has(nodeName) || this.#refuses(nodeName, users, this.#listedBy)) return;
      this.#listedBy.add(nodeName);
      this.#patch.push(listAsAttached(node, this.#volumeName));
      for (const user of users) this.#events.push(attachSucceeded(user));
      return;
    }
    this.#unlist(node);
    if (attachment !== undefined) this.#reportDelay(attachment, users);
    else if (!this.#refuses(nodeName, users, this.#attachedTo)) this.#request(nodeName, users);
  }

  detach(nodeName: string, node: Node | undefined): void {
    if (node !== undefined && !isManaged(node)) return;
    const attachment = this.#attachmentOn(nodeName);
    if (attachment === undefined || attachment.metadata.deletionTimestamp !== undefined) {
      if (node !== undefined) this.#unlist(node);
      return;
    }
    const { name, uid } = attachment.metadata;
    const step = { resource, namespace: undefined, name, uid };
    if (!this.#mayDetach(nodeName, node)) return;
    if (node === undefined) {
      const verify = { resource: 'nodes', namespace: undefined, name: nodeName, state: 'absent' } as const;
      this.#delete.push({ ...step, verify });
    } else {
      // The patch is also sent if the list lacks the volume, because it proves that the cached Node is current.
      this.#patch.push(unlistAsAttached(node, this.#volumeName));
      this.#delete.push(step);
    }
  }

  /** The host of a deleted Node may still run and write to the volume, like that of a node that is not ready. */
  #mayDetach(nodeName: string, node: Node | undefined): boolean {
    const since = this.#view.memory?.unwantedSince.get(nodeName) ?? this.#now;
    this.#unwantedSince.set(nodeName, since);
    if (node && (!node.status?.volumesInUse?.includes(this.#volumeName) || isNodeOutOfService(node))) return true;
    if ((node && isNodeReady(node)) || !this.#options.forcesDetachOnTimeout) return false;
    const remainingMs = since + maxWaitForUnmountMs - this.#now;
    if (remainingMs > 0) this.#requeueAfter(remainingMs);
    return remainingMs <= 0;
  }

  /** Whether another one of `holders` keeps the volume from the node. If so, reports this to the users. */
  #refuses(nodeName: string, users: readonly VolumeUser[], holders: ReadonlySet<string>): boolean {
    if (!this.#isExclusive || holders.size === (holders.has(nodeName) ? 1 : 0)) return false;
    const others = this.#view.users.filter(
      ({ pod: { spec } }) => spec.nodeName !== nodeName && holders.has(spec.nodeName ?? ''),
    );
    for (const user of users) this.#events.push(multiAttachRefused(user, others));
    return true;
  }

  #request(nodeName: string, users: readonly VolumeUser[]): void {
    const { id } = this.#view;
    const [{ pod, volume }] = users as [VolumeUser];
    const object: VolumeAttachment = {
      metadata: { name: attachmentName(id, nodeName), annotations: { [attachedVolumeAnnotation]: this.#volumeName } },
      spec: { attacher: id.driver, nodeName, source: { persistentVolumeName: volume.metadata.name } },
    };
    const failed = attachFailed({ pod, volume }, '{error}');
    this.#attachedTo.add(nodeName);
    this.#create.push({ resource, object, isExclusive: this.#isExclusive, announce: { about: pod, failed } });
  }

  /** Reports why the attacher has not finished. */
  #reportDelay({ metadata, status }: VolumeAttachment, users: readonly VolumeUser[]): void {
    const { driver, volumeHandle } = this.#view.id;
    const isLeaving = metadata.deletionTimestamp !== undefined;
    const waitedMs = this.#now - Date.parse(metadata.deletionTimestamp ?? metadata.creationTimestamp ?? '');
    const error = (isLeaving ? status?.detachError : status?.attachError)?.message;
    if (error === undefined && waitedMs < attachTimeoutMs) {
      this.#requeueAfter(attachTimeoutMs - waitedMs);
      return;
    }
    const cause = error === undefined ? '' : `: ${error}`;
    const message = isLeaving
      ? `volume attachment is being deleted${cause}`
      : (error ?? `timed out waiting for external-attacher of ${driver} CSI driver to attach volume ${volumeHandle}`);
    for (const user of users) this.#events.push(attachFailed(user, message));
    this.#requeueAfter(attachTimeoutMs);
  }

  #unlist(node: Node): void {
    if (this.#listedBy.delete(node.metadata.name)) this.#patch.push(unlistAsAttached(node, this.#volumeName));
  }

  /** Attachments with other names belong to someone else. They hold the volume, but are never used or deleted. */
  #attachmentOn(nodeName: string): VolumeAttachment | undefined {
    return this.#attachments.get(attachmentName(this.#view.id, nodeName));
  }

  #requeueAfter(delayMs: number): void {
    this.#requeueAfterMs = Math.min(this.#requeueAfterMs ?? Infinity, delayMs);
  }
}

function isUsable(attachment: VolumeAttachment | undefined): boolean {
  return attachment?.status?.attached === true && attachment.metadata.deletionTimestamp === undefined;
}

/** Whether one of the PersistentVolumes that are needed or attached allows only one node. */
function isExclusive({ volumes, users, attachments }: AttachView): boolean {
  const names = new Set([
    ...users.map(({ volume }) => volume.metadata.name),
    ...attachments.map(({ spec }) => spec.source.persistentVolumeName),
  ]);
  return volumes.some((volume) => names.has(volume.metadata.name) && !allowsMultiAttach(volume));
}

function ageOf({ pod: { metadata } }: VolumeUser): string {
  return `${metadata.creationTimestamp ?? ''} ${metadata.namespace ?? ''}/${metadata.name}`;
}
