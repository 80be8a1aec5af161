/** `wherry registries` writes this file into the kubelet's root directory. The kubelet reads it before each pull. */
export const registryLoginsName = 'registry-logins.json';

export interface RegistryLoginsFile {
  readonly version: 1;
  readonly registries: readonly LoginsOfRegistry[];
}

export interface LoginsOfRegistry {
  /** The host in the names of images, in lower case. `*` applies to registries without an entry. */
  readonly registry: string;
  /** The logins for the registry's mirrors and for the registry itself, in the order in which to try them. */
  readonly logins: readonly ServerLogin[];
}

export interface ServerLogin {
  /** The host that receives the login. */
  readonly server: string;
  readonly username: string;
  readonly password: string;
  readonly identityToken?: string;
  /** Only for images of Docker Hub: the hosts that have this same login, and so may receive it as mirrors. */
  readonly allowedMirrors?: readonly string[];
}
