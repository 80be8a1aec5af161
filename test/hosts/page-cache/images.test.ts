// These tests run in order, and each starts from the state that the earlier ones leave. Choose a runtime with -t.
import { createWriteStream, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { layerOfFiles, writeImageArchive } from '@wherry/grpc/cri/write-archive';
import { librariesOf } from '@wherry/host/nodejs-files';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allIsWell } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { cutPower, removeHosts, startHostsOnLoopDisks } from '../../harness/hosts/power-cuts.ts';
import { eventually } from '../../harness/wait.ts';

describe.each(['docker', 'containerd-2.1'] as const)('%s', (runtime) => {
  let hosts: Hosts;
  let host: Host;
  let archive: string;

  beforeAll(async () => {
    hosts = await startHostsOnLoopDisks(1);
    host = hosts.all[0]!;
    if (runtime !== 'docker') await host.useContainerd(runtime);
    await host.wherryOk(['init', ...host.flags]);
    await host.kubectl(['taint', 'node', host.name, 'node-role.kubernetes.io/control-plane-']);
    archive = join(hosts.folder, 'shop.tar');
    await writeShopImage(archive);
  });
  afterAll(() => removeHosts(hosts));

  /** Runs `find` on the files of the unpacked layers. */
  function findInLayers(...args: string[]): Promise<string> {
    const folder = runtime === 'docker' ? 'docker/data/overlay2' : 'containerd/root';
    return host.ok(['find', join(host.folder, folder), '-xdev', '-type', 'f', ...args]);
  }

  /** No condition hits the short time between unpacking and flushing, so the files are emptied as by such a power cut. */
  async function emptyFiles(...names: string[]): Promise<void> {
    // The kernel refuses to change a running program.
    await host.reboot(async () => {
      for (const name of names)
        expect(await findInLayers('-name', name, '-print', '-exec', 'truncate', '--size=0', '{}', '+')).not.toBe('');
      await host.ok(['sync', '--file-system', host.folder]);
    });
    await cutPower([host], 'empty files');
  }

  /** Empties one of Docker's own files about the top layer of an image or container. */
  async function emptyLayerRecord(name: string, file: 'link' | 'lower'): Promise<void> {
    const folder = await host.ok(['docker', 'inspect', '--format={{.GraphDriver.Data.UpperDir}}', name]);
    await host.ok(['truncate', '--size=0', join(folder.trim(), '..', file)]);
  }

  const runsInPod = (pod: string, program: string) =>
    eventually(() => host.kubectl(['exec', pod, '--', program, '--version']), 360_000);

  test('a built image survives a power cut', async () => {
    await host.wherryOk(['maintain', '--demo-image']);
    await cutPower([host], 'empty files');
    expect(await findInLayers('-empty', '-name', '*.mjs')).toBe('');
    await allIsWell([host]);
  });

  test('a loaded image survives a power cut', async () => {
    await host.wherryOk(['image', 'load', '-f', archive]);
    const run = () => host.kubectl(['run', 'shop', '--image=shop:1', '--image-pull-policy=Never']);
    // containerd unpacks an image for its first container. Docker would flush the image for it.
    if (runtime !== 'docker') await run().then(() => runsInPod('shop', '/shop'));
    await cutPower([host], 'empty files');
    expect(await findInLayers('-name', 'shop', '!', '-empty')).not.toBe('');
    if (runtime === 'docker') await eventually(run);
    await runsInPod('shop', '/shop');
  });

  test('the host builds its own damaged images again', async () => {
    await host.kubectl(['run', 'demo', '--image=wherry/demo:1']);
    await runsInPod('demo', 'node');
    await emptyFiles('pause', 'cluster-dns.mjs', 'node');
    await runsInPod('demo', 'node');
    await allIsWell([host]);
    expect(await host.wherryOk(['maintain'])).toBe('');
  });

  test('doctor and why name another damaged image, and their remedy removes only that', async () => {
    if (runtime === 'docker') await emptyLayerRecord('shop:1', 'link');
    await emptyFiles('shop');
    const remedy = 'wherry maintain --remove-damaged-images';
    await eventually(async () => expect((await host.wherry(['why', 'pod/shop'])).stdout).toContain(remedy));
    expect((await host.wherry(['doctor'])).stdout).toMatch(new RegExp(`shop:1\\n.*${remedy}`));

    const removed = await host.wherryOk(remedy.split(' ').slice(1));
    expect(removed).toContain('shop:1');
    expect(removed).not.toContain('wherry/');
    await eventually(() => host.wherryOk(['image', 'load', '-f', archive]));
    await runsInPod('shop', '/shop');
    expect((await host.wherry(['doctor'])).stdout).not.toContain(remedy);
    await eventually(() => host.wherryOk(['why', 'pod/shop']));
  });

  test.runIf(runtime === 'docker')('an image that Docker cannot inspect is built again', async () => {
    await emptyLayerRecord('wherry/demo:1', 'lower');
    await host.wherryOk(['maintain']);
    await host.engine.docker.getImage('wherry/demo:1').inspect();
    await host.wherryOk(['image', 'load', '-f', archive]);
  });

  test.runIf(runtime === 'docker')('a container that Docker cannot inspect is replaced', async () => {
    const id = await host.ok(['docker', 'ps', '--quiet', '--filter=name=k8s_shop_']);
    await emptyLayerRecord(id.trim(), 'lower');
    await cutPower([host], 'empty files');
    await runsInPod('shop', '/shop');
  });
});

/** Writes an image with two layers, whose program /shop sleeps. Its empty file is no damage. */
async function writeShopImage(path: string): Promise<void> {
  const file = (name: string, data: Buffer) => ({ name, mode: 0o755, bytes: data.length, read: () => [data] });
  const libraries = (await librariesOf('/bin/sleep')).map((one) => file(one.slice(1), readFileSync(one)));
  const own = [file('shop', readFileSync('/bin/sleep')), file('empty', Buffer.alloc(0))];
  const layers = [await layerOfFiles(libraries), await layerOfFiles(own)];
  const image = { names: ['shop:1'], configuration: { Entrypoint: ['/shop', 'infinity'] }, layers };
  await pipeline(writeImageArchive([image]), createWriteStream(path));
}
