import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkAppArmorProfile } from './security-options.ts';

test('an AppArmor profile that is not loaded is named, if the kubelet can list the profiles', async () => {
  const root = mkdtempSync(join(tmpdir(), 'apparmor-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const check = (localhostProfile: string): Promise<void> => {
    const securityContext = { appArmorProfile: { type: 'Localhost', localhostProfile } };
    return checkAppArmorProfile(
      { metadata: { name: 'p' }, spec: { containers: [], securityContext } },
      { name: 'c' },
      root,
    );
  };
  await expect(check('web')).resolves.toBeUndefined();
  mkdirSync(join(root, 'sys/kernel/security/apparmor'), { recursive: true });
  writeFileSync(
    join(root, 'sys/kernel/security/apparmor/profiles'),
    'docker-default (enforce)\nweb server (complain)\n',
  );
  await expect(check('web server')).resolves.toBeUndefined();
  await expect(check('web')).rejects.toThrow('apparmor profile not found web');
});
