import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { certificateCopies } from './certificates.ts';
import { type Endpoint, findLogin, isDockerHub, type Registries } from './registries.ts';

/** Entries of the two lists in daemon.json. */
export interface DockerLists {
  readonly 'registry-mirrors': readonly string[];
  readonly 'insecure-registries': readonly string[];
}

export interface DockerEngine {
  readonly version: string;
  /** The URLs of the mirrors that the owner of the host has set. */
  readonly otherMirrors: readonly string[];
}

const firstVersionWithPaths = 25;
const useContainerd = 'use --container-runtime containerd';

/** Returns the settings that Docker cannot apply, each with its alternative. */
export function dockerProblems(registries: Registries, engine: DockerEngine): string[] {
  const problems: string[] = [];
  for (const [registry, endpoints] of registries.mirrors) {
    if (registry === 'docker.io' || endpoints.every((endpoint) => isRegistryItself(registry, endpoint))) continue;
    const alternative = registry === '*' ? 'replace * with docker.io' : 'put the endpoint into the names of the images';
    problems.push(
      `mirrors[${registry}]: Docker has mirrors only for docker.io, not for ${registry}; ${alternative}, or ${useContainerd}`,
    );
  }
  for (const [host, { tls }] of registries.configs) {
    if (host === '*' && tls !== undefined)
      problems.push(`configs[*].tls: Docker needs TLS settings for each host; name the hosts, or ${useContainerd}`);
    if (isDockerHub(host) && tls?.skipsVerification)
      problems.push(
        `configs[${host}].tls.insecure_skip_verify: Docker always verifies Docker Hub; set it for the host of the mirror instead, or ${useContainerd}`,
      );
  }
  const ofPaths = hubMirrors(registries).flatMap((endpoint) => pathProblem(endpoint, engine) ?? []);
  return [...problems, ...ofPaths, ...loginProblems(registries, engine)];
}

export function dockerLists(registries: Registries): DockerLists {
  const insecure = new Set<string>();
  for (const [registry, endpoints] of registries.mirrors)
    if (!isDockerHub(registry) && endpoints.some(({ origin }) => origin.startsWith('http:'))) insecure.add(registry);
  for (const [key, { tls }] of registries.configs)
    if (tls?.skipsVerification) for (const host of spellingsOf(registries, key)) insecure.add(host);
  return {
    // Docker appends /v2 itself.
    'registry-mirrors': hubMirrors(registries).map(({ origin, path }) => origin + path.replace(/\/v2$/, '')),
    'insecure-registries': [...insecure],
  };
}

/** Returns the files for Docker's folder certs.d, by path. */
export function dockerFiles(registries: Registries): Map<string, string> {
  const copies = [...registries.configs].flatMap(([key, { tls }]) =>
    spellingsOf(registries, key).flatMap((host) => certificateCopies(key, tls, join('/etc/docker/certs.d', host))),
  );
  return new Map(copies);
}

/** Docker compares hosts as text, and the URL of a mirror has no default port. */
function spellingsOf(registries: Registries, key: string): string[] {
  const mirrors = hubMirrors(registries).filter(({ names }) => names.includes(key));
  return [key, ...mirrors.map(({ host }) => host)];
}

function hubMirrors({ mirrors }: Registries): readonly Endpoint[] {
  const endpoints = mirrors.get('docker.io') ?? [];
  return endpoints.every((endpoint) => isRegistryItself('docker.io', endpoint)) ? [] : endpoints;
}

function isRegistryItself(registry: string, { host, names, path }: Endpoint): boolean {
  return path === '/v2' && (isDockerHub(registry) ? isDockerHub(host) : names.includes(registry));
}

function pathProblem({ host, path }: Endpoint, { version }: DockerEngine): string | undefined {
  if (path === '/v2') return undefined;
  const subject = `mirrors[docker.io]: the path of the endpoint on ${host}`;
  if (!path.endsWith('/v2'))
    return `${subject} must end with /v2 for Docker; put the endpoint into the names of the images, or ${useContainerd}`;
  if (Number.parseInt(version, 10) >= firstVersionWithPaths) return undefined;
  return `${subject} needs Docker ${firstVersionWithPaths}; upgrade Docker, or ${useContainerd}`;
}

/** Docker sends the one login of a pull to each mirror, and then to Docker Hub. So all of them must have that login. */
function loginProblems(registries: Registries, { otherMirrors }: DockerEngine): string[] {
  const ofHub = findLogin(registries, ['docker.io']);
  const mirrors = hubMirrors(registries);
  const leakTo = (mirror: string): string =>
    `configs[docker.io].auth: Docker would also send this login to the mirror ${mirror}; remove the login or the mirror, or ${useContainerd}`;
  const problems = mirrors.flatMap(({ host, names }) => {
    const login = findLogin(registries, names);
    if (isDeepStrictEqual(login, ofHub)) return [];
    if (login === undefined) return leakTo(host);
    return `configs[${host}].auth: Docker would also send the login of this mirror to Docker Hub; remove the endpoint and put ${host} into the names of the images, or ${useContainerd}`;
  });
  if (ofHub === undefined) return problems;
  const others = otherMirrors.flatMap((url) => URL.parse(url)?.host ?? []);
  const unlisted = others.filter((host) => !mirrors.some((mirror) => mirror.host === host));
  return [...problems, ...unlisted.map((host) => leakTo(`${host} in its own settings`))];
}
