// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { wantedImages } from '../../../apps/wherry/src/add-ons/images/image-record.ts';
import { lockHost } from '../../../apps/wherry/src/host/files/host-lock.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { effectiveCapabilities } from '../../../apps/wherry/src/host/processes/proc.ts';
import { anyOwnAddress } from '../../../apps/wherry/src/host/network/host-address.ts';
import { ok, run } from '../../harness/run.ts';
import { kubectl, wherry, programPath } from '../../harness/programs.ts';
import { writeImageFiles, writeTestImage } from '../../harness/node/test-images.ts';
import { eventually } from '../../harness/wait.ts';
import { newFolder } from './support.ts';

describe.each(['containerd-2.1', 'docker'])('wherry up with %s', (name) => {
  const [runtime = ''] = name.split('-');
  const other = runtime === 'docker' ? 'containerd' : 'docker';
  const env: NodeJS.ProcessEnv =
    runtime === 'docker'
      ? {}
      : { PATH: `${programPath(name)}:${process.env['PATH']}`, CNI_PATH: programPath('cni-plugins') };
  const options = { env, timeoutMs: 280_000 };
  let dir: string;
  const runs = (pod: string, image: string): Promise<unknown> =>
    ok(kubectl, ['run', pod, `--image=${image}`, '--restart=Never', '--command', '--', 'cat', '/etc/hosts']).then(() =>
      ok(kubectl, ['wait', `pod/${pod}`, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=110s']),
    );

  beforeAll(async () => {
    dir = newFolder();
    await writeImageFiles(dir, ['mount', 'mkdir']);
    if (runtime === 'docker') env['PATH'] = `${await wrapRunc(dir)}:${process.env['PATH']}`;
  });
  afterAll(() => run(wherry, ['down'], options));

  test('the demo answers, and the choice of the runtime stays', async () => {
    expect((await run(wherry, ['up', '--container-runtime=rkt'], options)).stderr).toContain(
      '"rkt" must be docker, containerd, cri-o, or a socket',
    );
    await ok(wherry, ['up', `--container-runtime=${runtime}`], options);
    expect(existsSync('/var/run/docker.sock')).toBe(runtime === 'docker');
    const refused = await run(wherry, ['up', `--container-runtime=${other}`], options);
    expect([refused.code, refused.stderr]).toEqual([
      1,
      expect.stringContaining('to change the runtime, run "wherry down" first'),
    ]);
    await ok(wherry, ['down', '--keep-data'], options);
    await ok(wherry, ['up', '--no-demo'], options);
    expect(await ok(kubectl, ['get', 'nodes', '-o', 'wide'])).toContain(`${runtime}://`);
    expect((await run(wherry, ['doctor'], options)).stdout).toMatch(
      runtime === 'docker' ? /^Docker +ok/m : /^containerd +ok[^]*^CNI plugins +ok/m,
    );
  }, 600_000);

  test('doctor names images that were removed, and maintain builds them again', async () => {
    const paths = clusterPaths();
    const names = wantedImages(paths).filter((image) => /dashboard|demo/.test(image));
    expect(names).toHaveLength(3);
    const doctor = async (): Promise<string> => (await run(wherry, ['doctor'], options)).stdout;
    {
      // The lock delays the repair by the supervisor.
      using _lock = await lockHost(paths);
      if (runtime === 'docker') await ok('docker', ['rmi', '--force', ...names]);
      else await ok('ctr', ['-n', 'k8s.io', 'images', 'rm', ...names.map((image) => `docker.io/${image}`)], options);
      await eventually(async () =>
        expect(await doctor()).toMatch(new RegExp(`${names.join(', ')}\\n +-> wherry maintain`)),
      );
    }
    await ok(wherry, ['maintain'], options);
    expect(await doctor()).toMatch(/^images +ok/m);
    await runs('rebuilt', 'wherry/demo:1');
  });

  test('an archive is loaded once, and its image runs', async () => {
    const load = ['image', 'load', '-f', await writeTestImage(dir, 'shop/web:1')];
    expect(await ok(wherry, load)).toContain('shop/web:1 loaded');
    expect(await ok(wherry, load)).toContain('is already present');
    expect(await ok(wherry, ['image', 'list'])).toContain('shop/web:1');
    await runs('loaded', 'shop/web:1');
  });

  test('a privileged pod mounts a folder below /var/lib/kubelet, and the host and a running pod see it', async () => {
    const [volume, target] = [join(dir, 'volume'), '/var/lib/kubelet/plugins/kubernetes.io/csi/staged'];
    mkdirSync(volume);
    writeFileSync(join(volume, 'data'), 'precious');
    await startPod('reader', 'HostToContainer', `until cat ${target}/data; do sleep 0.2; done`, ['/var/lib/kubelet']);
    await ok(kubectl, ['wait', 'pod/reader', '--for=condition=Ready', '--timeout=110s']);
    const script = `mkdir -p ${target}; mount --bind ${volume} ${target}`;
    await startPod('driver', 'Bidirectional', script, ['/var/lib/kubelet/plugins', '/var/lib/kubelet/pods'], volume);
    await ok(kubectl, [
      'wait',
      'pod/driver',
      'pod/reader',
      '--for=jsonpath={.status.phase}=Succeeded',
      '--timeout=110s',
    ]);
    expect(readFileSync(`${target}/data`, 'utf8')).toBe('precious');
  }, 300_000);

  test('registries.yaml adds a mirror and an authority, and a mistake changes nothing', async () => {
    const [address, pem] = [anyOwnAddress()!, join(dir, 'registry.pem')];
    const subject = ['-subj', '/CN=registry', '-addext', `subjectAltName=IP:${address}`];
    await ok('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', pem, '-out', pem, ...subject]);
    const program = new URL('../../harness/node/registry.ts', import.meta.url).pathname;
    const registry = spawn(process.execPath, [program, join(dir, 'image.tar'), '5443'], {
      env: { REGISTRY_PEM: pem },
      stdio: 'inherit',
    });
    onTestFinished(async () => void (registry.kill() && (await once(registry, 'exit'))));
    await eventually('the registry listens', () => ok('bash', ['-c', `: < /dev/tcp/${address}/5443`]));
    const [file, host] = ['/etc/wherry/registries.yaml', `${address}:5443`];
    const text = `mirrors:\n  docker.io:\n    endpoint: [https://${host}]\nconfigs:\n  "${host}":\n    tls: {ca_file: ${pem}}\n`;
    writeFileSync(file, text.replace('endpoint', 'endpoints'));
    expect((await run(wherry, ['registries'], options)).stderr).toBe(
      `error: ${file}: unknown field "mirrors[docker.io].endpoints" (mirrors[docker.io] has endpoint)\n`,
    );
    writeFileSync(file, text);
    const folder = `/etc/${runtime}/certs.d`;
    mkdirSync(join(folder, 'own.example.com'), { recursive: true });
    await ok(wherry, ['registries'], options);
    expect(readFileSync(join(folder, host, 'wherry-ca.crt'), 'utf8')).not.toContain('PRIVATE');
    await Promise.all([runs('mirrored', 'team/from-hub:1'), runs('trusted', `${host}/direct:1`)]);
  });

  test('down removes all that up has made, and stops the runtime', async () => {
    expect((await run(wherry, ['down'], options)).stderr).toMatch(/(containerd|Docker engine): stopped/);
    const left = await ok('find', [
      '/etc',
      '/var/lib',
      '/var/log',
      '/run',
      '-iname',
      '*wherry*',
      '-o',
      '-path',
      '/var/lib/kubelet',
      '-o',
      '-name',
      'hosts.toml',
    ]);
    expect([left, existsSync(`/etc/${runtime}/certs.d/own.example.com`)]).toEqual(['', true]);
    expect(readFileSync(join(dir, 'volume/data'), 'utf8')).toBe('precious');
    if (runtime === 'docker') expect(readFileSync('/etc/docker/daemon.json', 'utf8')).not.toContain('5443');
    rmSync('/etc/docker/daemon.json', { force: true });
  });
});

/** Starts a pod that has folders of the host at the same paths. The propagation applies to those in `shared`. */
async function startPod(
  name: string,
  propagation: string,
  script: string,
  shared: string[],
  ...others: string[]
): Promise<void> {
  const paths = [...shared, ...others];
  const container = {
    name,
    image: 'shop/web:1',
    command: ['sh', '-ec', script],
    securityContext: { privileged: propagation === 'Bidirectional' },
    volumeMounts: paths.map((mountPath, index) => ({
      name: `v${index}`,
      mountPath,
      mountPropagation: shared.includes(mountPath) ? propagation : 'None',
    })),
  };
  const volumes = paths.map((path, index) => ({ name: `v${index}`, hostPath: { path, type: 'DirectoryOrCreate' } }));
  const spec = { restartPolicy: 'Never', containers: [container], volumes };
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await ok(kubectl, ['create', '-f', '-'], { input });
}

/**
 * Docker gives privileged containers CAP_SYS_RESOURCE, which fails on a host without it. On such a host, this writes a
 * runc that does not ask for it. Returns the folder for the PATH.
 */
async function wrapRunc(dir: string): Promise<string> {
  const [folder, sysResource] = [join(dir, 'bin'), 1n << 24n];
  mkdirSync(folder);
  const script = `#!/bin/sh
for word; do
  [ "$last" != --bundle ] || sed -i 's/"CAP_SYS_RESOURCE",//g' "$word/config.json"
  last=$word
done
exec ${(await ok('sh', ['-c', 'command -v runc'])).trim()} "$@"
`;
  if ((effectiveCapabilities() & sysResource) === 0n) writeFileSync(join(folder, 'runc'), script, { mode: 0o755 });
  return folder;
}
