import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { requirePemFlags } from './check-pem-files.ts';

const keys = ['tlsCertFile', 'etcdCafile', 'kubeletClientKey', 'kubeletCertificateAuthority', 'serviceAccountKeyFile'];

test.each(damageCases(keys))('a daemon names the file of %s and a remedy if it is %s', (key, damage) => {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-pem-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'file');
  writeFileSync(path, generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' }));
  const flags = { [key]: key === 'serviceAccountKeyFile' ? [path] : path, clientCaFile: '', logFile: `${path}.log` };
  requirePemFlags(flags);
  damages[damage](path);
  expect(() => requirePemFlags(flags)).toThrow(new RegExp(`^${path} is .*wherry maintain`));
});
