import { isDeepStrictEqual } from 'node:util';
import type { LoginsOfRegistry, ServerLogin } from '@wherry/host/registry-logins';
import {
  dockerHubServer,
  endpointsOf,
  findLogin,
  isDockerHub,
  type Login,
  namedRegistries,
  type Registries,
} from './registries.ts';

/**
 * Returns the logins that the kubelet passes with its pulls. Docker stores none, and containerd would need a restart
 * for each change.
 */
export function kubeletLogins(registries: Registries): LoginsOfRegistry[] {
  const groups = Map.groupBy(namedRegistries(registries), (name) =>
    isDockerHub(name) ? 'docker.io' : name.toLowerCase(),
  );
  const entries = [...groups].map(([registry, names]) => ({ registry, logins: loginsOf(registries, names) }));
  return entries.some(({ logins }) => logins.length > 0) ? entries : [];
}

/** @param spellings the names of one registry */
function loginsOf(registries: Registries, spellings: readonly string[]): ServerLogin[] {
  const isHub = spellings.some(isDockerHub);
  const mirrors = spellings.flatMap((name) => endpointsOf(registries, name));
  const itself = spellings.map((name) => ({ host: isHub ? dockerHubServer : name, names: [name] }));
  const byServer = new Map<string, Login>();
  for (const { host, names } of [...mirrors, ...itself]) {
    const login = findLogin(registries, names);
    if (login !== undefined && !byServer.has(host)) byServer.set(host, login);
  }
  const serversWith = (login: Login): string[] =>
    [...byServer.keys()].filter((server) => isDeepStrictEqual(byServer.get(server), login));
  return [...byServer].map(([server, login]) => ({
    server,
    ...login,
    ...(isHub && { allowedMirrors: serversWith(login) }),
  }));
}
