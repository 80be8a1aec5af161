import { GrpcError } from '@wherry/grpc/cri';
import { expect, test } from 'vitest';
import { CriRuntime } from './cri-runtime.ts';

function execWithSlow(methods: readonly string[]) {
  const call = async (method: string): Promise<void> => {
    if (methods.includes(method)) throw new GrpcError('DeadlineExceeded', 'too late');
  };
  const runtime = new CriRuntime({ runtime: { call } } as never, {} as never, {} as never, AbortSignal.abort());
  return runtime.execSync('id', ['true'], 1_000);
}

test('a slow command times out, but a runtime that hangs gives no result', async () => {
  expect(await execWithSlow(['ExecSync'])).toBe('timeout');
  await expect(execWithSlow(['Version', 'ExecSync'])).rejects.toThrow('too late');
});
