import { deployments, persistentVolumeClaims, persistentVolumes, type Pod } from '@wherry/api';
import { expect } from 'vitest';
import type { Cluster } from './cluster.ts';
import type { Host } from './host.ts';
import { peerImage } from './peers.ts';
import { eventually } from '../wait.ts';

const namespace = 'default';
const write = `note() { echo "$NODE $1" >> /data/log; }
trap 'note end; exit' TERM
while :; do note $((n += 1)); sleep 1 & wait; done`;
const fill = `mkdir files; cd files; head -c 3M /dev/urandom > random; ln random linked; ln -s /etc/shadow outside
truncate -s 8M holes; chown 70000:71 random; chmod 6750 random; setfattr -n user.note -v kept random`;
const describeFiles = `cd files; find . ! -type d -printf '%p %y %m %U %G %n %s %T@ %l\\n' | sort
sha256sum random holes; getfattr -d random; du -k holes`;

/** A Deployment whose pod appends to a file in the claim of the same name, beside files that never change. */
export class Writer {
  readonly name: string;
  volume = '';
  path = '';
  #files = '';
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, name: string) {
    this.#cluster = cluster;
    this.name = name;
  }

  async start(host: Host, more: Partial<Pod['spec']> = {}, otherClaims: string[] = []): Promise<this> {
    const { client } = this.#cluster;
    const { name } = this;
    const names = [name, ...otherClaims];
    for (const claim of names)
      await client.resource(persistentVolumeClaims).create({
        metadata: { name: claim, namespace, annotations: { 'volume.kubernetes.io/selected-node': host.name } },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      });
    const container = {
      name,
      image: peerImage,
      command: ['sh', '-c', write],
      env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
      volumeMounts: [{ name, mountPath: '/data' }],
    };
    const volumes = names.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } }));
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers: [container], volumes, ...more } };
    await client
      .resource(deployments)
      .create({ metadata: { name, namespace }, spec: { selector: { matchLabels: labels }, template } });
    await this.pod();
    this.volume = (await client.resource(persistentVolumeClaims).get(name, { namespace })).spec.volumeName!;
    this.path = (await this.object()).spec.hostPath!.path;
    await this.sh(host, fill);
    this.#files = await this.sh(host, describeFiles);
    return this;
  }

  moveTo(host: Host): string[] {
    return ['volume', 'move', this.name, `--to=${host.name}`];
  }

  async pod(): Promise<Pod> {
    return (await this.#cluster.ready(namespace, `app=${this.name}`, 1, 300_000))[0]!;
  }

  object() {
    return this.#cluster.client.resource(persistentVolumes).get(this.volume);
  }

  /** Runs commands in the folder of the volume. */
  sh(host: Host, script: string): Promise<string> {
    return host.ok(['sh', '-ec', `cd ${this.path}; ${script}`]);
  }

  /** Returns the suffixes of the volume's folders on a host, such as `.incoming`, the newest last. */
  async folders(host: Host): Promise<string[]> {
    const { stdout } = await host.run(['sh', '-c', `ls -d ${this.path}*`]);
    return stdout
      .split('\n')
      .filter(Boolean)
      .map((path) => path.slice(this.path.length));
  }

  /** Expects that the pod writes on a host, that the other files are unchanged, and that no move is recorded. */
  async expectOn(host: Host): Promise<void> {
    expect((await this.pod()).spec.nodeName).toBe(host.name);
    await eventually(async () => expect(await this.sh(host, 'tail -1 log')).toMatch(new RegExp(`^${host.name} \\d`)));
    expect(await this.sh(host, describeFiles)).toBe(this.#files);
    const { metadata, spec } = await this.object();
    expect(metadata.annotations).not.toHaveProperty(['local-path.wherry.io/move']);
    expect(spec.persistentVolumeReclaimPolicy).toBe('Delete');
    expect(await this.folders(host)).not.toContain('.incoming');
  }

  /** Expects that the target has each line that any pod has written on the source, before all of its own. */
  async expectMoved(from: Host, to: Host): Promise<void> {
    await this.expectOn(to);
    await eventually(async () => expect(await this.folders(from)).not.toContain(''));
    const old = await from.ok(['cat', `${this.path}${(await this.folders(from)).at(-1)}/log`]);
    const expected = `${old}${to.name} 1\n`;
    expect((await this.sh(to, 'cat log')).slice(0, expected.length)).toBe(expected);
  }
}
