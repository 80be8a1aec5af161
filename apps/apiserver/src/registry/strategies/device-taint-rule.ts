import type { DeviceTaintRule } from '@wherry/api';
import { formatMetaTime } from '../object-meta.ts';
import type { Strategy } from '../strategy.ts';

/** `timeAdded` is the time at which the taint got its effect, unless the client sets another time. */
export const deviceTaintRuleStrategy: Strategy = {
  hasStatus: true,
  keepsMetadataInStatusUpdates: true,
  countsGeneration: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  prepareForCreate(object, now) {
    (object as DeviceTaintRule).spec.taint.timeAdded ??= formatMetaTime(now);
  },
  prepareForUpdate(object, old, now) {
    const { taint } = (object as DeviceTaintRule).spec;
    const before = (old as DeviceTaintRule).spec.taint;
    const isOutdated = taint.effect !== before.effect && taint.timeAdded === before.timeAdded;
    if (isOutdated || taint.timeAdded === undefined) taint.timeAdded = formatMetaTime(now);
  },
};
