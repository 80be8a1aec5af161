import { startCluster, type ClusterOptions, type Duration } from '@wherry/standalone';
import { expect } from 'vitest';
import { kubectl } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** Returns the commands of a person who uses a cluster with stock kubectl. */
export function commandsFor(kubeconfig: string) {
  const env = { KUBECONFIG: kubeconfig, KUBECACHEDIR: `${kubeconfig}.cache` };
  const line = (text: string): string[] => ['-c', `exec ${kubectl} ${text}`];
  const background = (program: string, args: string[]) => {
    const started = start(program, args, env);
    const shows = (text: string | RegExp) => eventually(() => expect(started.output()).toMatch(text));
    const stop = async (): Promise<void> => {
      started.child.kill();
      await started.exited;
    };
    return { ...started, shows, [Symbol.asyncDispose]: stop };
  };
  return {
    kubectl: (text: string, input = '') => ok('sh', line(text), { env, input }),
    attempt: (text: string) => run('sh', line(text), { env }),
    apply: (...items: object[]) =>
      ok(kubectl, ['apply', '-f', '-'], { env, input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) }),
    exec: (name: string, script: string) => run(kubectl, ['exec', '-q', name, '--', 'sh', '-c', script], { env }),
    start: (text: string) => background('sh', line(text)),
    /** Runs kubectl in a terminal. */
    terminal(text: string) {
      const started = background('script', ['-qec', `exec ${kubectl} ${text}`, '/dev/null']);
      const type = (typed: string): void => void started.child.stdin!.write(`${typed}\r`);
      const prompt = () =>
        eventually(() => {
          type('');
          expect(started.output()).toMatch(/# /);
        });
      return { ...started, type, prompt };
    },
    /** Runs `kubectl proxy` or `kubectl port-forward`. */
    async listen(text: string) {
      const started = background('sh', line(text));
      const [address] = await eventually(() => /127\.0\.0\.1:\d+/.exec(started.output()) ?? false);
      return { ...started, url: `http://${address}` };
    },
  };
}

/** Starts the cluster of `wherry play`. */
export async function startLearner(options: ClusterOptions = {}) {
  const cluster = await startCluster({ programs: true, nodes: 3, ...options });
  const commands = commandsFor(await cluster.writeKubeconfig());
  return {
    ...commands,
    cluster,
    wait: (duration: Duration = '1s') => cluster.clock.advance(duration),
    /** Advances the clock until the output of a command matches. */
    sees: (text: string, wanted: string | RegExp, step: Duration = '2s') =>
      eventually(async () => {
        await cluster.clock.advance(step);
        expect(await commands.kubectl(text)).toMatch(wanted);
      }),
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

export async function page(url: string): Promise<string> {
  return (await fetch(url)).text();
}

export function shell(script: string, more: object = {}): object {
  return { image: 'busybox', command: ['sh', '-c', script], ...more };
}

export function pod(name: string, container: object, spec: object = {}, metadata: object = {}) {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name }, ...metadata },
    spec: { containers: [{ name: 'app', ...container }], ...spec },
  };
}

export function workload(
  kind: string,
  { metadata: { name, labels }, spec }: ReturnType<typeof pod>,
  more: object = {},
): object {
  const template = { metadata: { labels }, spec };
  if (kind === 'Job') return { apiVersion: 'batch/v1', kind, metadata: { name }, spec: { template, ...more } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...more },
  };
}

export function service(name: string, spec: object = {}): object {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
  };
}

export function policy(app: string, spec: object): object {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: app },
    spec: { podSelector: { matchLabels: { app } }, ...spec },
  };
}

export function claim(name: string): object {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec };
}

/** Returns the mounts of a container, from paths by the name of the volume. */
export function mounts(paths: Record<string, string>): { volumeMounts: object[] } {
  return { volumeMounts: Object.entries(paths).map(([name, mountPath]) => ({ name, mountPath })) };
}
