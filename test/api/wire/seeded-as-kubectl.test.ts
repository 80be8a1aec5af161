import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hideAges } from '../../harness/ages.ts';
import { oldAndNew, wherry } from '../../harness/programs.ts';
import { run } from '../../harness/run.ts';
import { seed, seedStatuses } from './command-lines/seed.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';
import { wordsOf } from './side-by-side.ts';

/** Both command lines read the same objects, and no controller changes them in the meantime. */
let plane: ControlPlane;
const newest = oldAndNew.at(-1)?.path ?? '';

beforeAll(async () => {
  plane = await startControlPlane([], ['--controllers=serviceaccount-controller']);
  writeFileSync(join(plane.dir, 'seed.yaml'), seed);
  const patches = seedStatuses.map(([name, status]) => [
    'patch',
    name,
    '--subresource=status',
    '--type=merge',
    '-p',
    JSON.stringify({ status }),
  ]);
  for (const args of [['create', '-f', join(plane.dir, 'seed.yaml')], ...patches]) {
    const { code, stderr } = await plane.kubectl(newest, args);
    expect(stderr.replaceAll(/^Warning: .*\n/gm, '') + code).toBe('0');
  }
});
afterAll(() => plane?.stop());

const lines = [
  'get pods',
  'get pods -o wide',
  'get pods -A',
  'get po,svc',
  'get po,svc --no-headers',
  'get pod big small',
  'get pod nope',
  'get pod big nope',
  'get pods -l app=none',
  'get foo',
  'get pods --show-labels',
  'get pods -L app,tier',
  'get pods,svc -o name',
  'get all',
  'get all -A',
  'get nodes -o wide',
  'get svc -o wide',
  'get deploy web -o yaml',
  'get pod big -o json',
  'get pods -o yaml',
  "get pods -o jsonpath='{range .items[*]}{.metadata.name}{end}'",
  'get pods -o custom-columns=N:.metadata.name,I:.spec.containers[*].image',
  'get pods --sort-by=.metadata.name',
  "get pod big -o go-template='{{range .spec.containers}}{{.image}},{{end}}'",
  'get ep,endpointslices',
  'get cm c -o yaml',
  'get leases -A',
  'get ns nope',
  'get pods -n nope',
  'describe node n1',
  'describe pod big',
  'describe pod small',
  'describe deploy web',
  'describe svc web',
  'describe svc head',
  'describe cm c',
  'describe secret s',
  'describe ns default',
  'describe ep web',
  'describe endpointslices web-abc',
  'describe lease n1 -n kube-node-lease',
  'describe pod nope',
  'describe event e1',
  'get pods,nodes -A',
  'get nodes,pods -A --no-headers',
  'get nope.apps',
  "get pods -l 'a in (b'",
  'get pods --field-selector foo=bar',
  'rollout history deploy',
  'describe sa default',
  'explain pod',
  'explain deploy.spec.strategy',
  'explain pod.spec --recursive',
  'explain pod.nope',
  'api-resources -o wide',
  'api-versions',
  'config get-contexts',
  'config current-context',
  'rollout status deploy/web --watch=false',
  'rollout history deploy nope',
  'label pod big app=other',
  'label pod big app=big',
  'create ns default',
  'delete pod nope',
  'create deployment UPPER --image=a',
  'exec big',
  'wait --for=condition=Initialized pod/big',
  'wait --for=condition=Ready pod/nope',
  'get --raw /version',
  'get deploy.apps web',
  'explain events --api-version=events.k8s.io/v1',
  'explain service --recursive',
  'api-resources --namespaced=false -o name',
  'rollout history deployment/web --revision=99',
  'scale deployment nothing-here --replicas=1',
];

test.each(lines)('%s', async (line) => {
  const [theirs, ours] = await Promise.all([answer(newest, line), answer(wherry, line)]);
  expect(ours).toEqual(theirs);
});

async function answer(program: string, line: string): Promise<object> {
  const env = { KUBECONFIG: plane.kubeconfig, HOME: plane.dir, KUBECACHEDIR: join(plane.dir, 'cache') };
  const { code, stdout, stderr } = await run(program, wordsOf(line), { env, cwd: plane.dir });
  return { code, out: hideAges(stdout), err: stderr.replaceAll('wherry', 'kubectl') };
}
