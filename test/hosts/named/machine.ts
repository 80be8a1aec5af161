import { globSync, readdirSync } from 'node:fs';
import { commandLineOf } from '../../../apps/wherry/src/host/processes/proc.ts';
import { hostState } from '../../harness/hosts/host-state.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok, type Result, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

export const waitMs = 300_000;
const timeoutMs = 800_000;

export const tryWherry = (...args: string[]): Promise<Result> => run(wherry, args, { timeoutMs });
export const wherryOk = (...args: string[]): Promise<string> => ok(wherry, args, { timeoutMs });

/** Runs a stock kubectl with the context of a named cluster. */
export const kubectlOf =
  (name: string) =>
  async (...args: string[]): Promise<string> =>
    (await ok(kubectl, [`--context=wherry-${name}`, ...args], { timeoutMs })).trim();

/** Returns everything that clusters may change on the machine. */
export async function machineState(): Promise<Record<string, unknown>> {
  const commands = readdirSync('/proc').flatMap((pid) =>
    /^\d+$/.test(pid) ? [commandLineOf(Number(pid))?.join(' ') ?? ''] : [],
  );
  const host = await hostState();
  return {
    ...host,
    // The machine's own dockerd does not recognize its mount when it stops, because the sandbox's /var/lib is a bind mount.
    mounts: (host['mounts'] as string[]).filter((line) => !line.includes(' /var/lib/docker ')),
    processesOfNodes: commands.filter((line) => /dockerd|containerd|\/srv\/|^sleep infinity/.test(line)),
    files: globSync(['/var/lib/wherry*', '/run/wherry*', '/run/netns', '/etc/wherry*', '/var/log/*']).toSorted(),
    cgroups: globSync(['/sys/fs/cgroup/wherry*', '/sys/fs/cgroup/*/wherry*']),
  };
}

/** Waits until a URL answers, and returns the text. */
export function answerOf(url: string): Promise<string> {
  const request = async (): Promise<string> => (await fetch(url, { signal: AbortSignal.timeout(3_000) })).text();
  return eventually(`${url} answers`, request, waitMs);
}

/** A claim, and a Deployment on a node that appends a line to a file in its volume whenever it starts. */
export function writerManifest(node: string): string {
  return `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: kept }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: writer }
spec:
  selector: { matchLabels: { app: writer } }
  template:
    metadata: { labels: { app: writer } }
    spec:
      nodeSelector: { kubernetes.io/hostname: ${node} }
      containers:
        - name: writer
          image: wherry/demo:1
          command: [sh, -c, 'echo started >> /data/file; echo precious > /other/file; exec node /srv/server.mjs']
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 }
          volumeMounts: [{ name: data, mountPath: /data }, { name: other, mountPath: /other }]
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: kept } }
        - { name: other, hostPath: { path: /var/lib/database, type: DirectoryOrCreate } }
`;
}
