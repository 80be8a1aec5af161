import {
  alwaysPass,
  type CisControl,
  createControls,
  fail,
  pass,
  allChecks,
  flagIsSet,
  daemonNotRunning,
} from './control.ts';

/** Section 2 of the CIS Kubernetes Benchmark: the store, which replaces etcd. */
export const storeControls: readonly CisControl[] = createControls([
  [
    '2.1',
    'Serving certificate',
    allChecks(flagIsSet('apiserver', 'etcd-server-cert-file'), flagIsSet('apiserver', 'etcd-server-key-file')),
  ],
  ['2.2', 'Clients need a certificate', flagIsSet('apiserver', 'etcd-server-trusted-ca-file')],
  ['2.3', 'No self-signed certificate for clients', alwaysPass('the store never creates one')],
  [
    '2.4',
    'Certificate for other members',
    allChecks(flagIsSet('apiserver', 'etcd-peer-cert-file'), flagIsSet('apiserver', 'etcd-peer-key-file')),
  ],
  ['2.5', 'Other members need a certificate', flagIsSet('apiserver', 'etcd-peer-trusted-ca-file')],
  ['2.6', 'No self-signed certificate for other members', alwaysPass('the store never creates one')],
  [
    '2.7',
    'Certificate authority of its own',
    ({ daemons, storeHasOwnCa }) => {
      if (!daemons.some(({ name }) => name === 'apiserver')) return daemonNotRunning('apiserver');
      if (storeHasOwnCa) return pass('only the store uses it');
      return fail(
        'clients of the apiserver have certificates of the same authority',
        'wherry settings unset apiserver.etcd-server-trusted-ca-file apiserver.etcd-peer-trusted-ca-file',
      );
    },
  ],
]);
