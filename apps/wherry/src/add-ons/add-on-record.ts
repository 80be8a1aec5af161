import { addOnNames, configMaps } from '@wherry/api';
import type { FieldSet } from '@wherry/apimachinery/managed-fields';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import type { ManifestValues } from './manifest.ts';

/**
 * ConfigMap that records the add-ons of the cluster. An add-on such as `dns` has two keys: `dns` contains the user's
 * choice, `enabled` or `disabled`, and `dns.applied` the values and objects of the last update as JSON.
 */
const namespace = 'kube-system';
const name = 'wherry-addons';
export const addOnFieldManager = addOnNames.fieldManager;

export interface AppliedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  /**
   * Fields of the manifest that the object had after the update. If one of them is missing later, a user removed it.
   */
  readonly fields: FieldSet;
}

export interface AppliedAddOn {
  readonly values: ManifestValues;
  readonly objects: readonly AppliedObject[];
}

export interface AddOnRecord {
  /** The user's choice: whether the add-on is enabled. Undefined if the user has not chosen, so the default applies. */
  readonly enabled: boolean | undefined;
  /** Values and objects of the last update, or undefined if there is no record of one. */
  readonly applied: AppliedAddOn | undefined;
}

export type AddOnRecords = (addOn: string) => AddOnRecord;

export async function readAddOnRecords(client: RestClient): Promise<AddOnRecords> {
  const data = await readData(client);
  return (addOn) => {
    const choice = data[addOn];
    const applied = data[`${addOn}.applied`];
    return {
      enabled: choice === undefined ? undefined : choice !== 'disabled',
      applied: applied === undefined ? undefined : parseApplied(`${addOn}.applied`, applied),
    };
  };
}

/** @throws {Error} if the record is not valid JSON */
function parseApplied(key: string, text: string): AppliedAddOn {
  try {
    return JSON.parse(text) as AppliedAddOn;
  } catch (cause) {
    throw new Error(`ConfigMap ${namespace}/${name} has invalid JSON in ${key}; delete this key`, { cause });
  }
}

async function readData(client: RestClient): Promise<Readonly<Record<string, string>>> {
  try {
    return (await client.resource(configMaps).get(name, { namespace })).data ?? {};
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return {};
    throw error;
  }
}

export async function recordAddOnChoice(client: RestClient, addOn: string, enabled: boolean): Promise<void> {
  await writeData(client, { [addOn]: enabled ? 'enabled' : 'disabled' });
}

export async function recordAppliedAddOn(client: RestClient, addOn: string, applied: AppliedAddOn): Promise<void> {
  await writeData(client, { [`${addOn}.applied`]: JSON.stringify(applied) });
}

/** Writes only the given keys, because other add-ons may be updated at the same time. */
async function writeData(client: RestClient, data: Record<string, string>): Promise<void> {
  const resource = client.resource(configMaps);
  const patch = () => resource.patch(name, { data }, { type: 'merge', namespace, fieldManager: addOnFieldManager });
  try {
    await patch();
  } catch (error) {
    if (!isStatusReason(error, 'NotFound')) throw error;
    try {
      await resource.create({ metadata: { name, namespace }, data }, { fieldManager: addOnFieldManager });
    } catch (failure) {
      if (!isStatusReason(failure, 'AlreadyExists')) throw failure;
      await patch();
    }
  }
}
