import { expect, test } from 'vitest';
import { openTab } from './tab.ts';

test('Kubernetes Basics works in the terminal, with a reload in between', async () => {
  const tab = await openTab('');
  const { run, sees } = tab;
  const [name, image] = ['kubernetes-bootcamp', 'gcr.io/google-samples/kubernetes-bootcamp'];
  await tab.click('Open the terminal');
  await tab.click('Enlarge');
  expect(await run('kubectl version && kubectl get nodes')).toMatch(/Server Version: v1.*node-2 +Ready/s);
  await run(`kubectl create deployment ${name} --image=${image}:v1 && kubectl rollout status deployment/${name}`);
  await run('kubectl proxy &');
  await sees('curl http://localhost:8001/version', 'gitVersion');
  await run(
    `export POD_NAME=$(kubectl get pods -o go-template --template '{{range .items}}{{.metadata.name}}{{"\\n"}}{{end}}')`,
  );
  expect(await run('curl http://localhost:8001/api/v1/namespaces/default/pods/$POD_NAME:8080/proxy/')).toContain('v=1');

  expect(await run('kubectl describe pods')).toContain('Successfully assigned');
  expect(await run('kubectl logs "$POD_NAME"')).toContain('Total Requests: 1');
  expect(await run('kubectl exec "$POD_NAME" -- env')).toMatch(/^KUBERNETES_SERVICE_PORT=443$/m);
  await tab.paste('kubectl exec -ti $POD_NAME -- bash\n');
  await tab.shows(/#$/);
  await tab.paste('cat server.js; curl http://localhost:8080; exit\n');
  await tab.shows(/v=1\s+~ \$$/);

  await run(`kubectl expose deployment/${name} --type="NodePort" --port 8080`);
  expect(await run('kubectl label pods "$POD_NAME" version=v1 && kubectl get pods -l version=v1')).toContain('Running');
  await tab.page.reload();
  await tab.click('Enlarge');
  await run(`export NODE_PORT="$(kubectl get services/${name} -o go-template='{{(index .spec.ports 0).nodePort}}')"`);
  const visit = 'curl http://localhost:$NODE_PORT';
  await run(`kubectl scale deployments/${name} --replicas=4`);
  await sees(`for i in $(seq 30); do ${visit}; done | sort -u | wc -l`, /^4$/);

  await run(`kubectl set image deployments/${name} ${name}=docker.io/jocatalin/kubernetes-bootcamp:v2`);
  await run(`kubectl rollout status deployments/${name}`);
  await sees(visit, 'v=2');
  await run(`kubectl set image deployments/${name} ${name}=${image}:v10`);
  await sees('kubectl get pods', /ErrImagePull|ImagePullBackOff/);
  await run(`kubectl rollout undo deployments/${name} && kubectl rollout status deployments/${name}`);
  await run(`kubectl delete deployments/${name} services/${name}`);
  await sees(`! ${visit}`, 'Failed to connect');
});
