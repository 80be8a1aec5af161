import type { PodSpec } from '@wherry/api';
import { type ClientConfig, RestClient } from '@wherry/client';
import { benchDefinition, benchWidget, widgetsOf } from '../load/bench-definition.ts';
import { apply, createNamespace, installDefinitions, installRelease } from './objects.ts';
import { startOperator } from './operator.ts';

const operatorCount = 10;
const kindsOfOperator = 15;
const kindsWithObjects = 5;
const objectsOfKind = 6;
/** Go collects its garbage at least every two minutes, and the controllers find new kinds within one. */
export const settleMs = 180_000;

/** As with real operators, a few definitions are much larger than the others. */
export const definitions = Array.from({ length: operatorCount * kindsOfOperator }, (_, n) =>
  benchDefinition(n, n % kindsOfOperator === 0 ? 200_000 : 30_000),
);

/**
 * Installs ten operators with 150 definitions and 300 custom resources, and 20 releases of Helm with 100 pods. The
 * operators run until the result is disposed.
 */
export async function startUsualLoad(config: ClientConfig, podSpec: PodSpec): Promise<Disposable> {
  await using client = new RestClient(config);
  using operators = new DisposableStack();
  await installDefinitions(client, definitions);
  for (let index = 0; index < operatorCount; index++) {
    const namespace = `operator-${index}`;
    const kinds = definitions.slice(index * kindsOfOperator, (index + 1) * kindsOfOperator).map(widgetsOf);
    await createNamespace(client, namespace);
    operators.use(await startOperator(config, namespace, kinds));
    for (const name of ['web', 'worker']) await installRelease(client, { namespace, name, replicas: 5, podSpec });
    for (const kind of kinds.slice(0, kindsWithObjects)) {
      for (let n = 0; n < objectsOfKind; n++) await apply(client, kind, benchWidget(kind, namespace, `widget-${n}`));
    }
  }
  // Both servers build these documents on the first request, which Helm and kubectl send in any used cluster.
  const accept = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';
  await client.raw({ method: 'GET', path: '/openapi/v2', accept });
  await client.raw({ method: 'GET', path: '/openapi/v3' });
  return operators.move();
}
