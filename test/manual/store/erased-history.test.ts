import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ControlPlaneProcesses } from '../control-plane-processes.ts';

test('the steps to encrypt Secrets leave no plain value in the files of the store or in a new backup', {
  timeout: 300_000,
}, async () => {
  await using plane = await ControlPlaneProcesses.prepare();
  const file = join(plane.folder, 'encryption.yaml');
  const key = { aesgcm: { keys: [{ name: 'key1', secret: randomBytes(32).toString('base64') }] } };
  const restartWith = async (providers: object[]): Promise<void> => {
    const resources = [{ resources: ['secrets'], providers }];
    writeFileSync(
      file,
      JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }),
    );
    await plane.startApiserver([`--encryption-provider-config=${file}`]);
  };
  const ok = async (commands: string): Promise<string> => {
    const { code, printed } = await plane.run(commands);
    expect(code, printed).toBe(0);
    return printed;
  };
  const search = `grep -rla ${Buffer.from('PLAIN-BEFORE').toString('base64')} . --exclude-dir=shells`;

  await plane.startApiserver([]);
  await ok(`kubectl create secret generic early --from-literal=password=PLAIN-BEFORE
kubectl create secret generic deleted --from-literal=password=PLAIN-BEFORE
kubectl delete secret deleted`);
  await restartWith([key, { identity: {} }]);
  const diff = `wherry diff --at=${new Date().toISOString()}`;
  expect(await ok('wherry etcd rewrite secrets --keep-history')).toBe('secrets: 1 of 1 rewritten\n');
  expect(await ok(search)).toContain('state/apiserver');

  await restartWith([key]);
  expect((await plane.run(diff)).printed).toContain('encryption key or provider that is no longer configured');

  expect(await ok('wherry etcd rewrite secrets')).toBe('secrets: 0 of 1 rewritten\n');
  await ok('wherry backup after.backup');
  expect(await plane.run(search)).toEqual({ code: 1, printed: '' });
  expect((await plane.run(diff)).printed).toContain('the history begins');
  await plane.startApiserver([`--encryption-provider-config=${file}`], 'SIGKILL');
  expect(await ok('kubectl get secret early -o jsonpath={.data.password} | base64 -d')).toBe('PLAIN-BEFORE');
});
