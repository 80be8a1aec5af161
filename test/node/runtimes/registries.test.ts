// The tests of one runtime run in order. Choose a runtime with -t, but no single test.
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { runtimeNames } from '../../harness/node/containerd.ts';
import { kubectl, programPath, wherry } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { hosts, identityToken, password, proxyUrl, RegistryServers } from './registry-servers.ts';
import { newFolder } from './support.ts';

const file = '/etc/wherry/registries.yaml';
const loginsFile = '/var/lib/wherry/kubelet/registry-logins.json';
const daemonJson = '/etc/docker/daemon.json';
const ownersSettings = { 'insecure-registries': ['own.test:5000', '192.0.2.0/24'], 'max-concurrent-downloads': 2 };
const auth = { username: 'ann', password };
const hubLogin = { 'https://index.docker.io/v2': { auth: { username: 'hub', password } } };
const secrets = [password, btoa(`ann:${password}`), btoa(`hub:${password}`), identityToken];
const overHttp = (...addresses: string[]) => ({ endpoint: addresses.map((address) => `http://${address}`) });
const plainWithLogin = {
  mirrors: { [hosts.plain]: overHttp(hosts.plain), '*': null },
  configs: { [hosts.plain]: { auth } },
};

let servers: RegistryServers;
let podCount = 0;
beforeAll(async () => {
  servers = new RegistryServers(newFolder());
  await servers.start();
});
afterAll(() => servers.stop());

describe.each(runtimeNames)('registries.yaml on %s', (name) => {
  const isDocker = name === 'docker';
  const programs = { PATH: `${programPath(name)}:${process.env['PATH']}`, CNI_PATH: programPath('cni-plugins') };
  const options = { env: isDocker ? {} : programs, timeoutMs: 280_000 };

  beforeAll(async () => {
    for (const folder of ['/etc/wherry', '/etc/docker']) mkdirSync(folder, { recursive: true });
    writeFileSync(daemonJson, JSON.stringify(ownersSettings));
    writeFileSync(file, stringify(plainWithLogin), { mode: 0o644 });
    const env = { ...options.env, HTTPS_PROXY: proxyUrl, NO_PROXY: 'nas.test', SSL_CERT_FILE: servers.pems.hub };
    await ok(wherry, ['up', '--no-demo', `--container-runtime=${name.split('-')[0]}`], { ...options, env });
  }, 300_000);
  afterAll(() => run(wherry, ['down'], options));

  test('up applies a login and plain HTTP', async () => {
    expect(await pullFrom(hosts.plain)).toBe('Completed');
  });

  test('a login and a setting end with their removal, and why names what is missing', async () => {
    await apply({ mirrors: plainWithLogin.mirrors });
    expect(await pullFrom(hosts.plain)).toContain('cannot be pulled without a valid login');
    rmSync(file);
    await ok(wherry, ['registries']);
    expect(await pullFrom(hosts.plain)).toContain('give the registry an endpoint with http://');
    expect(await pullFrom(hosts.tls)).toContain('as ca_file');
  });

  test('a login in base64, an identity token, an unverified certificate and a client certificate work', async () => {
    const pem = servers.pems.nas;
    await apply({
      mirrors: { [hosts.token]: overHttp(hosts.token) },
      configs: {
        [hosts.tls]: { auth: { auth: btoa(`ann:${password}`) }, tls: { insecure_skip_verify: true } },
        [hosts.token]: { auth: { identity_token: identityToken } },
        [hosts.mutual]: { tls: { ca_file: pem, cert_file: pem, key_file: pem } },
      },
    });
    for (const host of [hosts.tls, hosts.token, hosts.mutual]) expect(await pullFrom(host), host).toBe('Completed');
    expect(modeOf(`/etc/${name.split('-')[0]}/certs.d/${hosts.mutual}/wherry-client.key`)).toBe(0o600);
  });

  test('a mirror of Docker Hub can have plain HTTP and /v2', async () => {
    await apply({ mirrors: { 'docker.io': overHttp(`${hosts.open}/v2`) } });
    expect(await pullFrom('docker.io')).toBe('Completed');
  });

  test('Docker Hub gets its login through the proxy of the runtime', async () => {
    await apply({ mirrors: { 'docker.io': { endpoint: ['https://index.docker.io/v2'] } }, configs: hubLogin });
    expect(await pullFrom('docker.io')).toBe('Completed');
  });

  test.runIf(isDocker)('a mirror that the owner adds later does not receive that login', async () => {
    await setOwnersMirrors([`http://${hosts.recorder}`]);
    expect(await pullFrom('docker.io')).toContain(`Docker would send it to the mirror ${hosts.recorder}`);
    expect(new Set(servers.recorded.splice(0))).toEqual(new Set(['']));
    expect((await run(wherry, ['registries'])).stderr).toContain(`${hosts.recorder} in its own settings`);
    await setOwnersMirrors([]);
  });

  test.runIf(isDocker)('a mirror gets a login that docker.io has too', async () => {
    await apply({
      mirrors: { 'docker.io': overHttp(hosts.plain) },
      configs: { [hosts.plain]: { auth }, 'docker.io': { auth } },
    });
    expect(await pullFrom('docker.io')).toBe('Completed');
  });

  test.skipIf(isDocker)('each mirror and registry receives only its own login', async () => {
    await apply({
      mirrors: { '*': overHttp(hosts.recorder, `${hosts.plain}/v2/cache`) },
      configs: { [hosts.plain]: { auth }, ...hubLogin },
    });
    expect(await pullFrom('any.test', 'cache/')).toBe('Completed');
    expect(await pullFrom('docker.io', 'cache/')).toBe('Completed');
    expect(await pullFrom('docker.io')).toBe('Completed');
    expect(new Set(servers.recorded.splice(0))).toEqual(new Set(['']));
  });

  test.skipIf(isDocker)('the TLS settings of * apply to hosts without an entry', async () => {
    const pem = servers.pems.nas;
    await apply({
      configs: { '*': { tls: { insecure_skip_verify: true, cert_file: pem, key_file: pem } }, [hosts.tls]: null },
    });
    expect(await pullFrom(hosts.mutual)).toBe('Completed');
    expect(await pullFrom(hosts.tls)).toContain('as ca_file');
  });

  test('a refused file changes nothing', async () => {
    await apply(plainWithLogin);
    const mirror = isDocker ? overHttp(hosts.open) : { rewrite: { a: 'b' } };
    writeFileSync(file, stringify({ mirrors: { 'any.test': mirror }, configs: hubLogin }));
    expect(await run(wherry, ['registries'])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('mirrors[any.test]'),
    });
    expect(await pullFrom(hosts.plain)).toBe('Completed');
  });

  test('logins are only in files of root', async () => {
    const backup = '/var/lib/wherry/test.backup';
    await ok(wherry, ['backup', backup]);
    expect([file, loginsFile, backup].map(modeOf)).toEqual([0o600, 0o600, 0o600]);
    rmSync(backup);
    const patterns = secrets.flatMap((secret) => ['-e', secret]);
    const { stdout } = await run('grep', ['-rlsF', ...patterns, '/etc', '/var/log', '/var/lib/wherry', '/run/wherry']);
    expect(stdout.trim().split('\n')).toEqual([file, loginsFile]);
    const visible = (await ok(kubectl, ['get', 'events', '-o', 'json'])) + (await ok('ps', ['axeww']));
    for (const secret of secrets) expect(visible).not.toContain(secret);
  });

  test('down removes the settings and the logins, and keeps the settings of the owner', async () => {
    await ok(wherry, ['down'], options);
    expect(JSON.parse(readFileSync(daemonJson, 'utf8'))).toEqual(ownersSettings);
    expect(await ok('find', ['/etc', '-path', '*/certs.d/*'])).toBe('');
    expect(existsSync('/var/lib/wherry')).toBe(false);
  });
});

async function apply(content: object): Promise<void> {
  writeFileSync(file, stringify(content));
  await ok(wherry, ['registries']);
}

/**
 * Runs a pod with a new image. Returns "Completed", or the output of `why` if the pull fails.
 * @param prefix the start of the repository on the servers, which the pod does not name
 */
async function pullFrom(registry: string, prefix = ''): Promise<string> {
  const pod = `pod-${++podCount}`;
  await servers.push(`${prefix}team/${pod}`);
  await ok(kubectl, ['run', pod, `--image=${registry}/team/${pod}:1`, '--restart=Never']);
  const state = await eventually(async () => {
    const reason = await ok(kubectl, [
      'get',
      'pod',
      pod,
      '-o',
      'jsonpath={.status.containerStatuses[0].state.*.reason}',
    ]);
    expect(reason).toMatch(/Completed|ImagePull/);
    return reason;
  });
  if (state === 'Completed') return state;
  const { stdout } = await run(wherry, ['why', `pod/${pod}`, '-o', 'json']);
  await ok(kubectl, ['delete', 'pod', pod]);
  return stdout;
}

async function setOwnersMirrors(urls: string[]): Promise<void> {
  writeFileSync(daemonJson, JSON.stringify({ ...ownersSettings, 'registry-mirrors': urls }));
  process.kill(Number(readFileSync('/var/run/docker.pid', 'utf8')), 'SIGHUP');
  await eventually(async () => {
    expect(Number(await ok('docker', ['info', '--format={{len .RegistryConfig.Mirrors}}']))).toBe(urls.length);
  });
}

function modeOf(path: string): number {
  return statSync(path).mode & 0o777;
}
