import { Gauge, type Registry } from '@wherry/daemon/metrics';
import { readBackupRecord } from '@wherry/host';

/** Reports the scheduled backups of this host. The command that makes them ends too soon to be scraped. */
export function registerBackupMetrics(registry: Registry, rootDir: string): void {
  new Gauge({
    name: 'wherry_backup_failed',
    help: 'Whether the last scheduled backup of this host, or the command after it, has failed.',
    registers: [registry],
    collect() {
      this.set(readBackupRecord(rootDir)?.failure === undefined ? 0 : 1);
    },
  });
  new Gauge({
    name: 'wherry_backup_last_success_timestamp_seconds',
    help: 'Time at which a scheduled backup of this host and the command after it last succeeded; 0 if never.',
    registers: [registry],
    collect() {
      this.set((readBackupRecord(rootDir)?.succeededAtMs ?? 0) / 1000);
    },
  });
}
