import { persistentVolumeClaims } from '@wherry/api';
import { Counter, type Registry } from '@wherry/daemon/metrics';
import type { ReconcileObserver } from '../runner/controller.ts';

export function registerEphemeralVolumeMetrics(registry: Registry): ReconcileObserver<object> {
  const attempts = new Counter({
    name: 'ephemeral_volume_controller_create_total',
    help: 'Number of attempts to create the claim of an ephemeral volume.',
    registers: [registry],
  });
  const failures = new Counter({
    name: 'ephemeral_volume_controller_create_failures_total',
    help: 'Number of failed attempts to create the claim of an ephemeral volume.',
    registers: [registry],
  });
  return {
    reconciled({ hasFailed, written }) {
      attempts.inc(written(persistentVolumeClaims).length);
      if (!hasFailed) return;
      attempts.inc();
      failures.inc();
    },
  };
}
