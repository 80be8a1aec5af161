import { fieldTooMany } from '@wherry/apimachinery';
import type { DeviceTaintRule } from '../../types/device-taint-rule.ts';
import { validateConditions } from '../metadata.ts';
import { validateDns1123Label, type FieldErrors } from '../rules.ts';
import { validateCsiDriverName } from '../storage/csi.ts';
import { validatePoolName } from './device-rules.ts';
import { validateDeviceTaint } from './resource-slice.ts';

const maxConditions = 8;

export function* validateDeviceTaintRule({ spec }: DeviceTaintRule): FieldErrors {
  const { driver, pool, device } = spec.deviceSelector ?? {};
  if (driver !== undefined) yield* validateCsiDriverName(driver, 'spec.deviceSelector.driver');
  if (pool !== undefined) yield* validatePoolName(pool, 'spec.deviceSelector.pool');
  if (device !== undefined) yield* validateDns1123Label(device, 'spec.deviceSelector.device');
  yield* validateDeviceTaint(spec.taint, 'spec.taint');
}

export function* validateDeviceTaintRuleStatus({ status }: DeviceTaintRule): FieldErrors {
  const conditions = status?.conditions ?? [];
  yield* validateConditions(conditions, 'status.conditions');
  if (conditions.length > maxConditions) yield fieldTooMany('status.conditions', conditions.length, maxConditions);
}
