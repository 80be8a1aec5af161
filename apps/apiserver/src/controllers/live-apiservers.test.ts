import { StorageError, type Storage } from '@wherry/store';
import { expect, test } from 'vitest';
import { LiveApiservers } from './live-apiservers.ts';

async function leaveWith(code: StorageError['code']): Promise<void> {
  const storage = {
    grantLease: async () => ({ id: 1 }),
    get: async () => ({ kv: { lease: 1 } }),
    revokeLease: () => Promise.reject(new StorageError(code, code)),
  };
  const apiservers = new LiveApiservers(storage as unknown as Storage, { ip: '192.0.2.1', port: 6443 });
  await apiservers.renew();
  await apiservers.leave();
}

test('an apiserver whose lease has expired leaves without an error', async () => {
  await expect(leaveWith('lease-not-found')).resolves.toBeUndefined();
  await expect(leaveWith('timeout')).rejects.toThrow('timeout');
});
