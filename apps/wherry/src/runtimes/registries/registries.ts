/** The content of registries.yaml. The keys are hosts with an optional port, or `*`. */
export interface Registries {
  /** The endpoints are tried in this order, and then the registry itself. */
  readonly mirrors: ReadonlyMap<string, readonly Endpoint[]>;
  readonly configs: ReadonlyMap<string, HostConfig>;
}

export interface Endpoint {
  readonly origin: string;
  readonly host: string;
  /** The root of the registry's API, usually /v2. */
  readonly path: string;
  /** The keys in `configs` that mean this endpoint: its host with and without a default port. */
  readonly names: readonly string[];
}

export interface HostConfig {
  readonly login: Login | undefined;
  readonly tls: Tls | undefined;
}

/** With an identity token, the name and the password are empty. */
export interface Login {
  readonly username: string;
  readonly password: string;
  readonly identityToken?: string;
}

/** A path is empty if it is not set. */
export interface Tls {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly skipsVerification: boolean;
}

export const dockerHubServer = 'registry-1.docker.io';
const dockerHubNames = ['docker.io', dockerHubServer, 'index.docker.io'];

export function isDockerHub(host: string): boolean {
  return dockerHubNames.includes(host);
}

/** Returns the registries that the file names, with `*`. Each name of Docker Hub also stands for docker.io. */
export function namedRegistries({ mirrors, configs }: Registries): string[] {
  const hosts = [...mirrors.keys(), ...configs.keys()];
  return [...new Set(hosts.flatMap((host) => (isDockerHub(host) ? ['docker.io', host] : host)))];
}

export function endpointsOf({ mirrors }: Registries, registry: string): readonly Endpoint[] {
  return mirrors.get(registry) ?? mirrors.get('*') ?? [];
}

export function findLogin(registries: Registries, names: readonly string[]): Login | undefined {
  return entriesOf(registries, names).find(({ login }) => login !== undefined)?.login;
}

/** Returns the TLS settings of a host, with their key in `configs`. Even an empty entry turns off those of `*`. */
export function findTls(registries: Registries, names: readonly string[]): (Tls & { key: string }) | undefined {
  const own = entriesOf(registries, names);
  const entries = own.length > 0 ? own : entriesOf(registries, ['*']);
  const found = entries.find(({ tls }) => tls !== undefined);
  return found?.tls && { ...found.tls, key: found.key };
}

function entriesOf({ configs }: Registries, names: readonly string[]): (HostConfig & { key: string })[] {
  const keys = names.some(isDockerHub) ? [...names, ...dockerHubNames] : names;
  return keys.flatMap((key) => {
    const config = configs.get(key);
    return config === undefined ? [] : { ...config, key };
  });
}
