import { integerFlag, stringFlag, type FlagTable } from '@wherry/daemon';

export const certificateFlags = {
  kubeconfig: stringFlag("Path to a kubeconfig file; if not set, the pod's service account is used"),
  traefik: stringFlag('Path of the Traefik program, which is started for each order', '/programs/traefik'),
  advertiseAddress: stringFlag("The IP address at which Traefik's pods reach this program", '127.0.0.1'),
  challengePort: integerFlag('The port to answer HTTP-01 challenges on', 8000, { min: 1, max: 65_535 }),
  port: integerFlag('The port to serve /healthz and /metrics on; 0 for any free port', 8080, { max: 65_535 }),
} satisfies FlagTable;
