import type { RestClient } from '@wherry/client';
import { Progress } from '../host/progress.ts';
import { type AddOn, addOns } from './add-on-list.ts';
import { type AddOnRecord, readAddOnRecords, recordAppliedAddOn } from './add-on-record.ts';
import { readMissingVersions } from './gateway/install-definitions.ts';
import { canLoadBalancerBeIdle } from './idle-load-balancer.ts';
import { keepTrafficPolicy } from './ingress/client-addresses.ts';
import { installTraefikKinds } from './ingress/install-kinds.ts';
import { wherryAppsOf, type ManifestValues, renderManifest, readChosenManifest } from './manifest.ts';
import { withoutUnservedMetrics } from './metrics-v1.ts';
import { releaseUserObjects } from './release-user-objects.ts';
import { manifestAndRecordedObjects, deleteAddOnObjects, updateAddOn } from './update-add-on.ts';

export interface KeepAddOnsCurrentOptions extends Pick<ManifestValues, 'dnsAddress' | 'dnsDomain' | 'volumeFolder'> {
  /** Names of the add-ons; all by default. */
  readonly names?: readonly string[];
  /** Waits until the image of an app is ready and returns its name. By default, the image in the manifest is used. */
  readonly imageOf?: ((app: string) => Promise<string>) | undefined;
  readonly progress?: Progress;
}

export interface AddOnResult {
  readonly name: string;
  readonly state: 'updated' | 'disabled' | 'failed';
  /** Messages for the user, without the name of the add-on. */
  readonly messages: readonly string[];
}

/**
 * Applies the manifests of this version for all enabled add-ons. Fields that users have changed are kept, and printed
 * as warnings. If an add-on fails, the others are still updated, and the result contains the error. The function does
 * not wait until the add-ons are ready.
 */
export async function keepAddOnsCurrent(
  client: RestClient,
  options: KeepAddOnsCurrentOptions = {},
): Promise<AddOnResult[]> {
  const { names, progress = new Progress() } = options;
  const chosen = addOns.filter(({ name }) => names?.includes(name) ?? true);
  if (chosen.length === 0) return [];
  let results: AddOnResult[] = [];
  await progress.step('add-ons', async () => {
    const recordOf = await readAddOnRecords(client);
    results = await Promise.all(chosen.map((addOn) => keepCurrent(client, addOn, recordOf, options)));
    const enabled = results.filter(({ state }) => state !== 'disabled');
    return enabled.map(({ name, state }) => (state === 'failed' ? `${name} (failed)` : name)).join(', ');
  });
  for (const { name, messages } of results) for (const message of messages) progress.warn(`add-on ${name}: ${message}`);
  return results;
}

async function keepCurrent(
  client: RestClient,
  addOn: AddOn,
  recordOf: (name: string) => AddOnRecord,
  options: KeepAddOnsCurrentOptions,
): Promise<AddOnResult> {
  const { name } = addOn;
  try {
    const record = recordOf(name);
    const values = await valuesFor(addOn, record, options);
    const isEnabled = record.enabled ?? addOn.isDefault;
    const { messages, failed } = isEnabled
      ? await applyAddOn(client, addOn, { record, values })
      : await removeAddOn(client, addOn, { record, values });
    if (failed) return { name, state: 'failed', messages };
    return { name, state: isEnabled ? 'updated' : 'disabled', messages };
  } catch (error) {
    return { name, state: 'failed', messages: [(error as Error).message] };
  }
}

/** Returns the values for a manifest. Values that `options` does not contain are taken from the last update. */
async function valuesFor(
  addOn: AddOn,
  record: AddOnRecord,
  options: KeepAddOnsCurrentOptions,
): Promise<ManifestValues> {
  const { dnsAddress, dnsDomain, volumeFolder, imageOf } = options;
  const before = record.applied?.values;
  const apps = imageOf === undefined ? [] : wherryAppsOf(readChosenManifest(addOn, before));
  const images = await Promise.all(apps.map(async (app) => [app, await imageOf!(app)] as const));
  return {
    ...before,
    dnsAddress: dnsAddress ?? before?.dnsAddress,
    dnsDomain: dnsDomain ?? before?.dnsDomain,
    volumeFolder: volumeFolder ?? before?.volumeFolder,
    images: imageOf === undefined ? { ...before?.images } : Object.fromEntries(images),
  };
}

interface Change {
  readonly record: AddOnRecord;
  readonly values: ManifestValues;
  /** Whether to overwrite fields that users have changed, and objects that the add-on did not create. */
  readonly force?: boolean;
}

interface Outcome {
  readonly messages: readonly string[];
  readonly failed: boolean;
}

export async function applyAddOn(
  client: RestClient,
  addOn: AddOn,
  { record, values, force = false }: Change,
): Promise<Outcome> {
  if (addOn.name === 'gateway' && (await readMissingVersions(client)).length > 0) {
    const message = 'the definitions of Gateway API are missing; install them with "wherry addon enable gateway"';
    return { messages: [message], failed: true };
  }
  if (addOn.name === 'shared' && values.sharedExport === undefined)
    return { messages: ['its export is not recorded; run "wherry addon enable shared"'], failed: true };
  // Traefik logs errors if it starts before its kinds are served.
  if (addOn.name === 'ingress') await installTraefikKinds(client);
  const withGatewayApi = addOn.name === 'ingress' && (await canServeGatewayApi(client));
  const isIdle = addOn.name === 'load-balancer' && (await canLoadBalancerBeIdle(client));
  const rendered = renderManifest(addOn, readChosenManifest(addOn, values), { ...values, withGatewayApi, isIdle });
  const adaptToCluster = addOn.name === 'ingress' ? keepTrafficPolicy : withoutUnservedMetrics;
  const { manifest, messages } = await adaptToCluster(client, rendered, force);
  const { objects, ...outcome } = await updateAddOn(client, manifest, { addOn, record, force });
  // Without a record, the next call still recognizes the objects of an earlier version.
  const isUnfinished = outcome.failed && record.applied === undefined;
  if (!isUnfinished) await recordIfChanged(client, addOn, record, { values, objects });
  return { ...outcome, messages: [...outcome.messages, ...messages] };
}

/**
 * Deletes the objects of a disabled add-on, and undoes its changes to objects of users. The values of the manifest stay
 * recorded, because they are needed if the add-on is enabled again.
 */
export async function removeAddOn(client: RestClient, addOn: AddOn, { record, values }: Change): Promise<Outcome> {
  // The add-on was never enabled.
  if (record.applied === undefined && record.enabled === undefined) return { messages: [], failed: false };
  const { messages, remaining } = await deleteAddOnObjects(
    client,
    manifestAndRecordedObjects(readChosenManifest(addOn, values), record),
    {
      addOn,
      record,
    },
  );
  // The permissions of the add-on have been deleted, so its programs cannot write to objects of users any more.
  const before = record.applied?.objects ?? [];
  const released = await releaseUserObjects(client, addOn.name, before.length > 0);
  // The next call tries again if the record has objects.
  await recordIfChanged(client, addOn, record, { values, objects: released.failed ? before : remaining });
  return { messages: [...messages, ...released.messages], failed: released.failed || remaining.length > 0 };
}

/** Whether the add-on `gateway` is enabled, and has its roles and definitions. */
async function canServeGatewayApi(client: RestClient): Promise<boolean> {
  const { enabled, applied } = (await readAddOnRecords(client))('gateway');
  const isApplied = (applied?.objects ?? []).length > 0;
  return enabled === true && isApplied && (await readMissingVersions(client)).length === 0;
}

async function recordIfChanged(
  client: RestClient,
  { name }: AddOn,
  { applied }: AddOnRecord,
  next: NonNullable<AddOnRecord['applied']>,
): Promise<void> {
  if (JSON.stringify(applied) !== JSON.stringify(next)) await recordAppliedAddOn(client, name, next);
}
