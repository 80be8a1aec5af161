import type { ClusterCredentials } from '../credentials.ts';

const noKeys = { cert: '', key: '' };

/** The settings of a cluster whose connections stay in memory. It has no TLS, so it also starts in a browser. */
export const withoutKeys = {
  credentials: {
    clientCa: noKeys,
    servingCa: 'A cluster in a browser has no certificates.\n',
    serving: noKeys,
    frontProxy: { ca: '', client: noKeys },
    serviceAccountKey: undefined,
  } satisfies ClusterCredentials,
  apiserver: { clientCa: undefined, authentication: { requestHeader: undefined } },
};
