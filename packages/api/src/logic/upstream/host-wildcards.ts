/** Whether a name in a certificate or in a rule of an Ingress is valid for a host. A wildcard stands for one label. */
export function coversHost(name: string, host: string): boolean {
  return name === host || name === wildcardOf(host);
}

export function wildcardOf(host: string): string {
  return host.replace(/^[^.]+/, '*');
}
