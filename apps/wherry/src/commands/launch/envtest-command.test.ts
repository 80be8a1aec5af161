import { expect, test } from 'vitest';
import { launcherFiles } from './envtest-command.ts';

test('Windows gets batch files, whose paths may contain spaces and percent signs', () => {
  const installation = {
    node: String.raw`C:\Program Files\nodejs\node.exe`,
    envtest: String.raw`C:\100%\envtest.mjs`,
    wherry: String.raw`C:\100%\wherry.mjs`,
    compileCache: undefined,
  };
  const files = new Map(launcherFiles(installation, 'win32'));
  expect([...files.keys()]).toEqual(['kube-apiserver.cmd', 'etcd.cmd', 'kubectl.cmd']);
  expect(files.get('etcd.cmd')).toContain(
    String.raw`@"C:\Program Files\nodejs\node.exe" "C:\100%%\envtest.mjs" "etcd" %*`,
  );
});
