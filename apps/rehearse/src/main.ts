import { once } from 'node:events';
import type { MigrationRequest } from '@wherry/rehearsal/migration/inventory';
import type { ProgramMessage } from '@wherry/rehearsal/program';
import type { RehearsalRequest } from '@wherry/rehearsal/request';
import type { Copy } from './copy/start-copy.ts';
import { checkMigration } from './migration/check-migration.ts';
import { rehearse } from './rehearse.ts';

// `wherry rehearse` and the dashboard start this program, and send it one request. It ends with its parent.
let running: Copy | undefined;
for (const event of ['disconnect', 'SIGINT', 'SIGTERM', 'SIGHUP']) process.on(event, () => void stop());
try {
  const [request] = (await once(process, 'message')) as [RehearsalRequest | MigrationRequest];
  if ('inventory' in request) send({ report: await checkMigration(request) });
  else await play(request);
} catch (error) {
  send({ error: (error as Error).message });
}

async function play(request: RehearsalRequest): Promise<void> {
  const { report, kept } = await rehearse(request, { onProgress: (progress) => send({ progress }) });
  running = kept;
  send({ report, kept: kept && { config: kept.cluster.config, kubeconfig: await kept.cluster.writeKubeconfig() } });
}

function send(message: ProgramMessage): void {
  if (process.connected) process.send?.(message);
}

/** Only a kept copy has something to clean up: its kubeconfig. */
async function stop(): Promise<void> {
  await running?.cluster.stop();
  process.exit();
}
