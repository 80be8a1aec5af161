import { semanticEqual, type KubeObject } from '@wherry/apimachinery';
import { getCondition, type Deployment, type DeploymentStatus, type Pod, type ReplicaSet } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { CreateStep, DeleteStep, StepFailure, PatchStep, Plan, PlannedEvent, UpdateStep } from '../runner/plan.ts';
import {
  desiredReplicas,
  newReplicaSetAnnotations,
  revisionAnnotation,
  revisionOf,
  withReplicasAnnotations,
} from './annotations.ts';
import { usesRollingUpdate } from './bounds.ts';
import { deploymentCondition, setCondition } from './conditions.ts';
import { newReplicaSet } from './new-set.ts';
import { newReplicaSetReplicas, proportionalScaling, rollingUpdateStep, type ReplicaSetScaling } from './scale.ts';
import { findNewReplicaSet, hasReplicas, specReplicas, hasDeploymentTemplate, sumStatusReplicas } from './sets.ts';
import {
  calculateStatus,
  progressDeadlineCheckMs,
  hasProgressDeadline,
  isDeploymentComplete,
  rolloutStatus,
} from './status.ts';
import { compareRevisions, nextRevision, parseRevision } from '../controller-revision/revision-number.ts';

export interface DeploymentView {
  readonly deployment: Deployment;
  /** The ReplicaSets that belong to the Deployment. */
  readonly sets: readonly ReplicaSet[];
  /** The patches that adopt or release ReplicaSets. */
  readonly claims: readonly PatchStep[];
  /** The pods of the ReplicaSets. Only the strategy Recreate needs them; otherwise, the list is empty. */
  readonly pods: readonly Pod[];
  readonly failure: StepFailure | undefined;
  /** The existing ReplicaSet, if a creation failed because its name was already in use. */
  readonly taken: ReplicaSet | undefined;
}

/** Returns the next changes for a Deployment, like upstream's syncDeployment. */
export function reconcileDeployment(view: DeploymentView, now: number): Plan {
  const { deployment } = view;
  if (selectsEverything(deployment)) return selectingAll(deployment);
  if (view.failure !== undefined) return reportFailure(view, view.failure, now);
  const step = new Step(view, now);
  if (deployment.metadata.deletionTimestamp !== undefined) return step.plan(step.plainStatus());
  step.updatePauseCondition();
  if (deployment.spec.paused === true) {
    step.scaleInProportion();
    step.cleanUp();
    return step.plan(step.plainStatus());
  }
  if (step.isScalingEvent() && step.scaleInProportion()) return step.plan(step.plainStatus());
  if (usesRollingUpdate(deployment)) step.continueRollingUpdate();
  else step.recreate();
  if (isDeploymentComplete(step.deployment, step.deployment.status)) step.cleanUp();
  return step.plan(rolloutStatus(step.deployment, step.all(), step.newSet, now));
}

/** Collects the writes of one reconcile. The ReplicaSets themselves are not changed. */
class Step {
  /** The Deployment with the conditions that this reconcile has changed. */
  deployment: Deployment;
  newSet: ReplicaSet | undefined;
  readonly oldSets: readonly ReplicaSet[];
  readonly #view: DeploymentView;
  readonly #now: number;
  readonly #creates: CreateStep[] = [];
  readonly #updates: UpdateStep[] = [];
  readonly #deletes: DeleteStep[] = [];
  readonly #events: PlannedEvent[] = [];
  #revision: bigint | undefined;

  constructor(view: DeploymentView, now: number) {
    this.#view = view;
    this.#now = now;
    this.deployment = view.deployment;
    this.newSet = findNewReplicaSet(view.deployment, view.sets);
    this.oldSets = view.sets.filter((set) => set !== this.newSet);
  }

  all(): ReplicaSet[] {
    return this.newSet === undefined ? [...this.oldSets] : [...this.oldSets, this.newSet];
  }

  plainStatus(): DeploymentStatus {
    return calculateStatus(this.deployment, this.all(), this.newSet, this.#now);
  }

  /** Updates the condition for a paused or resumed Deployment. The progress deadline starts again after the pause. */
  updatePauseCondition(): void {
    const { spec, status } = this.deployment;
    if (!hasProgressDeadline(this.deployment)) return;
    const current = getCondition(status?.conditions, 'Progressing');
    if (current?.reason === 'ProgressDeadlineExceeded') return;
    const noted = current?.reason === 'DeploymentPaused';
    if (spec.paused === true && !noted) this.#say('Unknown', 'DeploymentPaused', 'Deployment is paused');
    else if (spec.paused !== true && noted) this.#say('Unknown', 'DeploymentResumed', 'Deployment is resumed');
  }

  isScalingEvent(): boolean {
    const wanted = this.deployment.spec.replicas ?? 1;
    return this.all().some((set) => hasReplicas(set) && (desiredReplicas(set) ?? wanted) !== wanted);
  }

  /** Distributes a change of spec.replicas over the active ReplicaSets. Returns whether any of them must be scaled. */
  scaleInProportion(): boolean {
    if (this.newSet !== undefined) this.#adoptRevision(this.newSet);
    const before = this.#updates.length;
    for (const scaling of proportionalScaling(this.deployment, this.newSet, this.oldSets)) this.#scale(scaling);
    return this.#updates.length > before;
  }

  continueRollingUpdate(): void {
    const newSet = this.newSet ?? this.#create();
    if (newSet === this.newSet) this.#adoptRevision(newSet);
    for (const scaling of rollingUpdateStep(this.deployment, newSet, this.oldSets)) this.#scale(scaling);
    this.newSet = newSet;
  }

  recreate(): void {
    const active = this.oldSets.filter(hasReplicas);
    if (this.newSet !== undefined) this.#adoptRevision(this.newSet);
    if (active.length > 0) return active.forEach((set) => this.#scale({ set, replicas: 0 }));
    if (this.#oldPodsRun()) return;
    if (this.newSet === undefined) this.newSet = this.#create();
    else this.#scale({ set: this.newSet, replicas: this.deployment.spec.replicas ?? 1 });
  }

  /** Deletes the oldest ReplicaSets that exist only for a rollback. */
  cleanUp(): void {
    const limit = this.deployment.spec.revisionHistoryLimit;
    if (limit === undefined || limit === 2 ** 31 - 1) return;
    const kept = this.oldSets.filter((set) => set.metadata.deletionTimestamp === undefined);
    const oldest = kept.toSorted((a, b) => compareRevisions(revisionOf(a), revisionOf(b)));
    for (const set of oldest.slice(0, Math.max(0, kept.length - limit))) {
      const { generation = 0, namespace, name, uid } = set.metadata;
      if (specReplicas(set) !== 0 || (set.status?.replicas ?? 0) !== 0) continue;
      if (generation > (set.status?.observedGeneration ?? 0)) continue;
      this.#deletes.push({ resource: 'replicasets.apps', namespace, name, uid });
    }
  }

  plan(status: DeploymentStatus): Plan {
    const { deployment, claims } = this.#view;
    const object: Deployment = { ...deployment, metadata: this.#metadata(), status };
    return {
      patch: [...claims, ...this.#revisionPatch()],
      create: this.#creates,
      update: this.#updates,
      delete: this.#deletes,
      status: semanticEqual(deployment.status, status) ? [] : [{ resource: 'deployments.apps', object }],
      events: this.#events,
      requeueAfterMs: progressDeadlineCheckMs(deployment, status, this.#now),
    };
  }

  #create(): ReplicaSet {
    const base = newReplicaSet(this.deployment);
    const replicas = newReplicaSetReplicas(this.deployment, this.oldSets, 0);
    const revision = this.#nextRevision();
    const annotations = withReplicasAnnotations(
      newReplicaSetAnnotations(this.deployment, undefined, revision),
      this.deployment,
    );
    const set: ReplicaSet = {
      ...base,
      metadata: { ...base.metadata, annotations },
      spec: { ...base.spec, replicas },
    };
    const { name } = set.metadata;
    const scaled = { reason: 'ScalingReplicaSet', message: `Scaled up replica set ${name} from 0 to ${replicas}` };
    this.#creates.push({
      resource: 'replicasets.apps',
      object: set,
      announce: {
        about: this.deployment,
        done: replicas > 0 ? scaled : undefined,
        failed: { reason: 'ReplicaSetCreateError', message: createError(name) },
      },
    });
    this.#revision = revision;
    if (hasProgressDeadline(this.deployment)) {
      this.#say('True', 'NewReplicaSetCreated', `Created new replica set "${name}"`);
    }
    return set;
  }

  /**
   * Gives the newest revision number to the ReplicaSet with the current template, which already exists after a
   * rollback.
   */
  #adoptRevision(set: ReplicaSet): void {
    const annotations = newReplicaSetAnnotations(this.deployment, set.metadata.annotations, this.#nextRevision());
    const { minReadySeconds } = this.deployment.spec;
    if (
      !semanticEqual(annotations, set.metadata.annotations) ||
      (set.spec.minReadySeconds ?? 0) !== (minReadySeconds ?? 0)
    ) {
      this.#updateSet(set, annotations, { ...set.spec, minReadySeconds });
    }
    this.#revision = parseRevision(annotations[revisionAnnotation]);
    if (
      hasProgressDeadline(this.deployment) &&
      getCondition(this.deployment.status?.conditions, 'Progressing') === undefined
    ) {
      this.#say('True', 'FoundNewReplicaSet', `Found new replica set "${set.metadata.name}"`);
    }
  }

  #nextRevision(): bigint {
    return nextRevision(this.oldSets.map(revisionOf).reduce((a, b) => (a > b ? a : b), 0n));
  }

  /** Whether pods of old ReplicaSets, or pods without a ReplicaSet, are still running. */
  #oldPodsRun(): boolean {
    if (sumStatusReplicas(this.oldSets, 'replicas') > 0) return true;
    const newUid = this.newSet?.metadata.uid;
    return this.#view.pods.some((pod) => {
      const { phase } = pod.status ?? {};
      if (phase === 'Failed' || phase === 'Succeeded') return false;
      return newUid === undefined || !pod.metadata.ownerReferences?.some((reference) => reference.uid === newUid);
    });
  }

  #scale({ set, replicas }: ReplicaSetScaling): void {
    const from = specReplicas(set);
    const pending = this.#updates.find((update) => update.object.metadata.uid === set.metadata.uid)?.object;
    const annotations = withReplicasAnnotations((pending ?? set).metadata.annotations, this.deployment);
    if (from === replicas && semanticEqual(annotations, (pending ?? set).metadata.annotations)) return;
    if (from === 0 && replicas === 0) return;
    const { spec } = (pending as ReplicaSet | undefined) ?? set;
    const way = replicas > from ? 'up' : 'down';
    const message = `Scaled ${way} replica set ${set.metadata.name} from ${from} to ${replicas}`;
    this.#updateSet(set, annotations, { ...spec, replicas }, replicas === from ? undefined : message);
  }

  #updateSet(set: ReplicaSet, annotations: Record<string, string>, spec: ReplicaSet['spec'], message?: string): void {
    // A new ReplicaSet is created at the right size, so it needs no scaling.
    if (set.metadata.uid === undefined) return;
    const object: KubeObject & ReplicaSet = { ...set, metadata: { ...set.metadata, annotations }, spec };
    const done = message === undefined ? undefined : { reason: 'ScalingReplicaSet', message };
    const update = { resource: 'replicasets.apps', object, announce: { about: this.deployment, done } };
    const at = this.#updates.findIndex((other) => other.object.metadata.uid === set.metadata.uid);
    if (at === -1) this.#updates.push(update);
    else this.#updates[at] = update;
  }

  #say(status: 'True' | 'Unknown', reason: string, message: string): void {
    const made = deploymentCondition('Progressing', status, reason, message, this.#now);
    const conditions = setCondition(this.deployment.status?.conditions, made);
    this.deployment = { ...this.deployment, status: { ...this.deployment.status, conditions } };
  }

  /**
   * Returns the metadata for a status update, with the new revision number. The apiserver also stores the annotations
   * of a status update, so the old number would otherwise overwrite the new one.
   */
  #metadata(): Deployment['metadata'] {
    const { metadata } = this.#view.deployment;
    if (this.#revision === undefined) return metadata;
    return { ...metadata, annotations: { ...metadata.annotations, [revisionAnnotation]: String(this.#revision) } };
  }

  #revisionPatch(): PatchStep[] {
    const { deployment } = this.#view;
    if (this.#revision === undefined || revisionOf(deployment) === this.#revision) return [];
    const { namespace, name, uid } = deployment.metadata;
    const annotations = { [revisionAnnotation]: String(this.#revision) };
    return [
      { resource: 'deployments.apps', namespace, name, uid, type: 'merge', patch: { metadata: { annotations, uid } } },
    ];
  }
}

function createError(name: string): string {
  return `Failed to create new replica set "${name}": {error}`;
}

/**
 * Reports a failed write in the condition Progressing. After a name conflict, increases collisionCount instead, so that
 * the next ReplicaSet has another hash in its name.
 */
function reportFailure(view: DeploymentView, failure: StepFailure, now: number): Plan {
  const { deployment, taken } = view;
  if (failure.verb !== 'create') return {};
  let status: DeploymentStatus = { ...deployment.status };
  if (failure.reason === 'AlreadyExists') {
    // The Deployment's own ReplicaSet, which the cache does not have yet.
    if (
      taken === undefined ||
      (controllerOf(taken)?.uid === deployment.metadata.uid && hasDeploymentTemplate(deployment, taken))
    )
      return {};
    status = { ...status, collisionCount: (status.collisionCount ?? 0) + 1 };
  } else if (hasProgressDeadline(deployment)) {
    const message = createError(failure.name).replace('{error}', () => failure.message);
    const made = deploymentCondition('Progressing', 'False', 'ReplicaSetCreateError', message, now);
    status = { ...status, conditions: setCondition(status.conditions, made) };
  }
  if (semanticEqual(status, deployment.status)) return {};
  return { status: [{ resource: 'deployments.apps', object: { ...deployment, status } as Deployment }] };
}

function selectsEverything({ spec: { selector } }: Deployment): boolean {
  return Object.keys(selector.matchLabels ?? {}).length === 0 && (selector.matchExpressions ?? []).length === 0;
}

function selectingAll(deployment: Deployment): Plan {
  const message = 'This deployment is selecting all pods. A non-empty selector is required.';
  const event: PlannedEvent = { about: deployment, type: 'Warning', reason: 'SelectingAll', message };
  const { generation } = deployment.metadata;
  if ((deployment.status?.observedGeneration ?? 0) >= (generation ?? 0)) return { events: [event] };
  const object = { ...deployment, status: { ...deployment.status, observedGeneration: generation } };
  return { status: [{ resource: 'deployments.apps', object }], events: [event] };
}
