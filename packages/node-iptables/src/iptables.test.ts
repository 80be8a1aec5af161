import { describe, expect, test } from 'vitest';
import { type InstalledBackend, chooseBackend, countRules } from './detect.ts';
import { IptablesError } from './errors.ts';
import { withFailedLine } from './iptables.ts';
import { runCommand } from './run.ts';

const plain = { prefix: [], timeoutMs: 20_000 };

describe('chooseBackend', () => {
  const candidate = (
    kind: 'nft' | 'legacy',
    kubernetesChains: number,
    rules: number,
    isDefault: boolean,
  ): InstalledBackend => ({
    backend: { kind, save: '', restore: '', version: '' },
    kubernetesChains,
    rules,
    isDefault,
  });

  test('prefers the backend with chains of Kubernetes', () => {
    expect(chooseBackend([candidate('nft', 0, 50, true), candidate('legacy', 3, 4, false)])?.kind).toBe('legacy');
  });

  test('otherwise prefers the backend with more rules, then the default', () => {
    expect(chooseBackend([candidate('nft', 0, 1, true), candidate('legacy', 0, 4, false)])?.kind).toBe('legacy');
    expect(chooseBackend([candidate('legacy', 0, 0, false), candidate('nft', 0, 0, true)])?.kind).toBe('nft');
    expect(chooseBackend([])).toBeUndefined();
  });

  test('counts rules and Kubernetes chains in the output of iptables-save', () => {
    expect(countRules('*nat\n:KUBE-SERVICES - [0:0]\n:X - [0:0]\n-A X -j Y\n[1:2] -A X -j Z\nCOMMIT\n')).toEqual({
      kubernetesChains: 1,
      rules: 2,
    });
  });
});

describe('withFailedLine', () => {
  test('adds the text of the invalid line', () => {
    const error = new IptablesError('refused', 'iptables-restore exited with 1: iptables-restore: line 2 failed');
    const errorWithLine = withFailedLine(error, '*nat\n-X ZZ\nCOMMIT\n');
    expect(errorWithLine).toMatchObject({ code: 'refused', line: 2, text: '-X ZZ' });
    expect(errorWithLine.message).toContain('[line 2: -X ZZ]');
  });

  test('keeps an error without a line number unchanged', () => {
    const error = new IptablesError('refused', 'out of memory');
    expect(withFailedLine(error, '*nat\n')).toBe(error);
  });
});

describe('run', () => {
  test('passes the input and returns the output', async () => {
    expect(await runCommand(['cat'], 'hello', plain)).toBe('hello');
  });

  test('reports a missing program', async () => {
    await expect(runCommand(['no-such-iptables'], '', plain)).rejects.toMatchObject({ code: 'missing' });
  });

  test('kills a program that takes too long', async () => {
    await expect(runCommand(['sleep', '60'], '', { prefix: [], timeoutMs: 20 })).rejects.toMatchObject({
      code: 'timeout',
    });
  });

  test('kills the program when aborted', async () => {
    const abort = new AbortController();
    const running = runCommand(['sleep', '60'], '', { ...plain, signal: abort.signal });
    abort.abort();
    await expect(running).rejects.toMatchObject({ code: 'timeout' });
  });

  test('names the sysctl that limits a transaction in an unprivileged container', async () => {
    const script = 'echo "sendmsg() failed: Message too long" >&2; exit 1';
    await expect(runCommand(['sh', '-c', script], 'x', plain)).rejects.toThrow('net.core.wmem_default');
  });

  test('distinguishes a held lock and missing permissions from rejected input', async () => {
    const exitWithMessage = (words: string, status: number): Promise<string> =>
      runCommand(['sh', '-c', `echo "${words}" >&2; exit ${status}`], 'x', plain);
    await expect(exitWithMessage('Another app is currently holding the xtables lock.', 4)).rejects.toMatchObject({
      code: 'busy',
    });
    await expect(exitWithMessage("can't initialize: Permission denied (you must be root)", 3)).rejects.toMatchObject({
      code: 'denied',
    });
    await expect(exitWithMessage('line 3 failed', 1)).rejects.toMatchObject({ code: 'refused' });
  });
});
