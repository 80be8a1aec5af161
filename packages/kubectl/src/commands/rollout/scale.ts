import { poll } from '@wherry/basics';
import { CliError, defineCommand, duration, int, type Session, string, throwCollected } from '@wherry/command-line';
import { ResultPrinter, outputFlags } from '../../printing/result-printer.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { listTargetsFromFlags, selectionFlags } from '../../resources/select.ts';
import { fieldAt } from '../../resources/unstructured.ts';
import { dryRunFlag, parseDryRun, writeQuery } from '../../resources/write-options.ts';

export const scale = defineCommand({
  name: 'scale',
  summary: 'Set a new size for a deployment, replica set, or replication controller',
  usage: '[--current-replicas=count] --replicas=COUNT (-f FILENAME | TYPE NAME)',
  examples: `# Scale a deployment to 3 replicas
wherry scale --replicas=3 deployment/web
# Scale a deployment to 3 replicas, but only if it currently has 2
wherry scale --current-replicas=2 --replicas=3 deployment/web`,
  flags: {
    ...outputFlags,
    ...dryRunFlag,
    ...selectionFlags,
    'current-replicas': int(
      'Precondition for current size. Requires that the current size match this value to scale.',
      -1,
    ),
    replicas: int('The new desired number of replicas. Required.', -1),
    'resource-version': string('Precondition for resource version.'),
    timeout: duration("The length of time to wait for the new number of replicas. Zero means don't wait.", 0),
  },
  run: async (invocation) => {
    const { flags, session, args } = invocation;
    if (!invocation.changed('replicas')) throw new CliError('required flag(s) "replicas" not set');
    if (flags.replicas < 0)
      throw new CliError('The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0');
    const dryRun = parseDryRun(flags['dry-run']);
    const resultPrinter = await ResultPrinter.create(invocation, dryRun);
    const infos = await listTargetsFromFlags(invocation, args, 'scale');
    if (infos.length === 0) throw new CliError('no objects passed to scale');
    const errors: unknown[] = [];
    for (const info of infos) {
      try {
        const path = resourcePath(info.resource, info.namespace, info.name, 'scale');
        const expected = flags['current-replicas'];
        const version = flags['resource-version'];
        let resourceVersion: string | undefined;
        if (expected >= 0 || version) {
          const now = await getObject(session, info, 'scale');
          const replicas = Number(fieldAt(now, 'spec', 'replicas') ?? 0);
          if (expected >= 0 && replicas !== expected) {
            throw new CliError(`Expected replicas to be ${expected}, was ${replicas}`);
          }
          if (version && now.metadata.resourceVersion !== version) {
            throw new CliError(`Expected resource version to be ${version}, was ${now.metadata.resourceVersion}`);
          }
          resourceVersion = now.metadata.resourceVersion;
        }
        if (dryRun !== 'client') {
          await session.request({
            method: 'PATCH',
            path,
            query: writeQuery(dryRun, 'kubectl'),
            contentType: 'application/merge-patch+json',
            body: { ...(resourceVersion ? { metadata: { resourceVersion } } : {}), spec: { replicas: flags.replicas } },
          });
        }
        if (flags.timeout > 0 && dryRun === 'none') await waitForReplicas(session, info, flags.replicas, flags.timeout);
        const object = await getObject(session, info);
        if (fieldAt(object, 'spec', 'replicas') !== undefined)
          Object.assign(object['spec'] as object, { replicas: flags.replicas });
        resultPrinter.print(info.resource, object, 'scaled');
      } catch (error) {
        errors.push(error);
      }
    }
    throwCollected(errors);
  },
});

async function waitForReplicas(
  session: Session,
  info: ResourceInfo,
  replicas: number,
  timeoutMs: number,
): Promise<void> {
  const isScaled = async () =>
    (fieldAt(await getObject(session, info, 'scale'), 'status', 'replicas') ?? 0) === replicas;
  if (!(await poll(isScaled, { timeoutMs, intervalMs: 500, signal: session.signal })))
    throw new CliError(`timed out waiting for ${JSON.stringify(info.name)} to be synced`);
}
