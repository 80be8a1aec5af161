import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { checkoutRoot } from '../../../harness/programs.ts';
import { openTab } from './tab.ts';

const markup = '<img src=x onerror=console.error(1)>';
const manifests = `apiVersion: v1
kind: Pod
metadata: { name: loud }
spec: { containers: [{ name: loud, image: busybox, command: [sh, -c, 'echo "${markup}"; sleep 9999'] }] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: "${markup}" }
`;
const linkOf = (text: string): string => `#yaml=${gzipSync(text).toString('base64url')}`;

test('a shared link shows its manifests before it applies them, and markup stays text', async () => {
  const teacher = await openTab();
  await teacher.paste(`cat > a.yaml <<'EOF'\n${manifests}EOF\nshare a.yaml\n`);
  const { hash } = new URL(await teacher.page.getByLabel('Link', { exact: true }).inputValue());
  const tab = await openTab(hash);
  expect(await tab.page.locator('dialog pre').textContent()).toBe(manifests);
  await tab.click('Cancel');
  expect(await tab.run('kubectl get pods,roles')).toContain('No resources');
  await tab.show(hash);
  await tab.click('Apply');
  await tab.sees('kubectl logs loud', markup);
  await tab.run(`kubectl wait role '${markup}' --for=jsonpath={.kind}=Role && kubectl events --for 'role/${markup}'`);
  const view = await tab.show('/objects/rbac.authorization.k8s.io/v1/roles');
  await view.getByRole('link', { name: markup }).click();
  await view.getByRole('heading', { name: markup }).waitFor();
  await tab.show('/objects/core/v1/pods/default/loud');
  await view.getByRole('tab', { name: 'Logs' }).click();
  await view.getByText(markup, { exact: true }).waitFor();
});

test('an exercise in YAML starts from a link, and survives a reload', async () => {
  const file = readFileSync(`${checkoutRoot}apps/dashboard/page/lessons/format/testing/exercise-0.4.yaml`, 'utf8');
  const tab = await openTab(linkOf(file.replace(/^title: .*/, `title: ${markup}`)));
  await tab.page.getByText(markup, { exact: true }).waitFor();
  await tab.click(/^Start$/);
  await (await tab.dashboard()).getByRole('heading', { name: markup }).waitFor();
  await tab.page.reload();
  await tab.run('kubectl -n $(kubectl get ns | grep -o "exercise-[a-z0-9]*") set env deploy/toy-shop DATABASE_URL=x');
  await (await tab.dashboard()).getByText('Done.').waitFor();
});

test('a bad link has a message, and leaves a working page', async () => {
  const tab = await openTab('#/objects/core/v1/pods/default/%E0');
  await (await tab.dashboard()).getByText('%E0').first().waitFor();
  for (const [fragment, message] of [
    [linkOf(manifests).slice(0, -20), 'damaged or incomplete'],
    [linkOf(' '.repeat(20 << 20)), 'at most 128 KiB'],
    ['#exercise=../../index', 'The lessons are called'],
    [`#yaml=${'A'.repeat(400_000)}`, 'at most 128 KiB'],
    [linkOf('title: { type: img }\ntask: a'), 'needs a text in "title"'],
  ] as const) {
    await tab.show(fragment);
    await tab.page.getByText(message).waitFor();
    await tab.run('kubectl get nodes');
  }
  await tab.reset();
});

test('nothing in the cluster or the terminal reaches another origin', async () => {
  const tab = await openTab();
  const other = 'https://other.invalid/';
  await tab.click('Enlarge');
  expect(await tab.run(`! kubectl apply -f ${other}`)).toContain('connects to no other site');
  expect(await tab.run(`! curl ${other.replace('s', '')}`)).toContain('reaches only localhost');
  await tab.run(`kubectl apply -f - <<EOF
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: other }
webhooks:
- { name: a.other.invalid, clientConfig: { url: "${other}" }, sideEffects: None, admissionReviewVersions: [v1],
    rules: [{ apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [secrets] }] }
EOF`);
  expect((await tab.run('! kubectl create secret generic a')).replaceAll(/\s/g, '')).toContain(
    'connectstonootherserver',
  );
  // The console is the log of the apiserver.
  tab.problems.splice(0).forEach((problem) => expect(problem).toContain('request failed'));
});
