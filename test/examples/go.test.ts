import { expect, test } from 'vitest';
import { blockWith, readPage } from '../harness/pages/markdown.ts';
import { condaProgram } from '../harness/programs.ts';
import { testExample } from './example.ts';

const user = testExample({
  folder: 'examples/operator-go',
  programs: [condaProgram('golangci-lint')],
  commands: { cluster: 'go test -run TestWebsite', check: 'go test -run TestCheckOperator' },
  processes: { test: /^\S+\/website-operator\.test /, operator: /^\S+\/website-operator / },
  bug: {
    file: 'website_controller.go',
    from: 'deployment.WithOwnerReferences(referenceTo(&website))',
    to: '',
    failure: 'the Deployment was not collected',
  },
});

test('the command of the page on envtest runs a test that does not know Wherry', async () => {
  user.replace('suite_test.go', 't.Setenv("KUBEBUILDER_ASSETS",', 't.Log(');
  const onlyOneTest = 'export GOFLAGS="$GOFLAGS -run=TestWebsite"';
  const { code, stdout, stderr } = await user.run(
    `${onlyOneTest}\n${blockWith(readPage('docs/envtest.md'), 'go test')}`,
  );
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^ok\s+example.com\/website-operator\s+[\d.]+s$/m);
});
