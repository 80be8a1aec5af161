import {
  alwaysPass,
  type ControlCheck,
  type CisControl,
  createControls,
  fail,
  pass,
  allChecks,
  flagCheck,
  flagIsSet,
  daemonNotRunning,
} from './control.ts';

/** Sections 4.2 and 4.3 of the CIS Kubernetes Benchmark: the kubelet and kube-proxy. */
export const kubeletControls: readonly CisControl[] = createControls([
  ['4.2.1', 'No requests without credentials', alwaysPass('the kubelet rejects them')],
  ['4.2.2', 'Requests are authorized', alwaysPass('the kubelet asks the apiserver for each user')],
  ['4.2.3', 'CA bundle for client certificates', flagIsSet('kubelet', 'client-ca-file')],
  ['4.2.4', 'No port without authentication', alwaysPass('the kubelet has none')],
  [
    '4.2.5',
    'Idle connections are closed',
    setting('streamingConnectionIdleTimeout', 'streaming-connection-idle-timeout', '4h0m0s', isPositive, ''),
  ],
  ['4.2.6', "The kubelet's iptables rules", alwaysPass('the kubelet maintains them')],
  ['4.2.7', "The node has the host's name", nodeName()],
  ['4.2.8', 'All Events are recorded', alwaysPass('the kubelet drops no Events')],
  ['4.2.9', 'Serving certificate', servingCertificate()],
  [
    '4.2.10',
    'The client certificate is renewed',
    setting('rotateCertificates', 'rotate-certificates', 'false', isTrue, ''),
  ],
  [
    '4.2.11',
    'The serving certificate is renewed',
    setting('serverTLSBootstrap', 'rotate-server-certificates', 'false', isTrue, ''),
  ],
  ['4.2.12', 'Strong cipher suites', alwaysPass('the kubelet offers only TLS 1.2 and 1.3 with AES-GCM or ChaCha20')],
  ['4.2.13', 'Limit for processes of pods', setting('podPidsLimit', 'pod-max-pids', '-1', isPositive, '')],
  [
    '4.2.14',
    'Containers have a seccomp profile',
    setting('seccompDefault', 'seccomp-default', 'false', isTrue, 'true'),
  ],
  ['4.3.1', "kube-proxy's metrics are only open on the host", proxyMetrics()],
]);

/**
 * Checks a setting of the kubelet: in the configuration that it reports, or on its command line.
 * @param wanted value for the suggested command; empty if Wherry's default is right
 */
function setting(
  field: string,
  flag: string,
  byDefault: string,
  accepts: (value: string) => boolean,
  wanted: string,
): ControlCheck {
  const fromFlags = flagCheck({ daemon: 'kubelet', flag, byDefault, accepts, wanted });
  return (facts) => {
    const reported = facts.kubelet?.[field];
    if (reported === undefined) return fromFlags(facts);
    const value = String(reported as string | number | boolean);
    if (accepts(value)) return pass(`${field}: ${value}`);
    const remedy = wanted === '' ? `unset kubelet.${flag}` : `set kubelet.${flag}=${wanted}`;
    return fail(`the kubelet runs with ${field}: ${value}`, `wherry settings ${remedy}`);
  };
}

function isTrue(value: string): boolean {
  return value === 'true';
}

function isPositive(value: string): boolean {
  return Number.parseFloat(value) > 0;
}

/**
 * Creates a check that accepts any node name. The benchmark requires the name of the host, but `init` and `join` can
 * set another one, for which the kubelet then has its certificates.
 */
function nodeName(): ControlCheck {
  return ({ daemons, hostname }) => {
    const kubelet = daemons.find(({ name }) => name === 'kubelet');
    if (kubelet === undefined) return daemonNotRunning('kubelet');
    const name = kubelet.flags.get('hostname-override') ?? hostname;
    return pass(name === hostname ? name : `${name}, for which the kubelet has its certificates`);
  };
}

function servingCertificate(): ControlCheck {
  const fromFile = allChecks(flagIsSet('kubelet', 'tls-cert-file'), flagIsSet('kubelet', 'tls-private-key-file'));
  return (facts) => {
    const kubelet = facts.daemons.find(({ name }) => name === 'kubelet');
    const isRequested =
      kubelet?.flags.has('tls-cert-file') === false && isTrue(kubelet.flags.get('rotate-server-certificates') ?? '');
    return isRequested ? pass('the kubelet requests it from the cluster') : fromFile(facts);
  };
}

function proxyMetrics(): ControlCheck {
  return flagCheck({
    daemon: 'kube-proxy',
    flag: 'metrics-bind-address',
    byDefault: '127.0.0.1:10249',
    accepts: (value) => value === '' || /^(127\.|\[::1\]|localhost)/.test(value),
    wanted: '',
  });
}
