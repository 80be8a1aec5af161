import {
  alwaysPass,
  type ControlCheck,
  type CisControl,
  createControls,
  fail,
  neverApplicable,
  notApplicable,
  pass,
  allChecks,
  flagCheck,
  flagIsSet,
  splitFlagList,
  daemonNotRunning,
} from './control.ts';
import type { DaemonFacts } from './facts.ts';
import { unneededAnonymousBindings } from './rbac-grants.ts';

const embeddedStore = 'the store is part of the apiserver, without a connection between them';
const minLogDays = 30;
const minLogFiles = 10;
const minLogMb = 100;
/** Encryption providers that the benchmark accepts, and `aesgcm`, which also detects changed values. */
const strongProviders = ['aesgcm', 'aescbc', 'kms', 'secretbox'];
const secrets = ['secrets', '*.', '*.*'];

/** Section 1.2 of the CIS Kubernetes Benchmark: the apiserver. */
export const apiserverControls: readonly CisControl[] = createControls([
  ['1.2.1', 'Requests without credentials', anonymousRequests()],
  ['1.2.2', 'No file with static tokens', unset('token-auth-file')],
  ['1.2.3', 'External IPs of Services are denied', plugin('DenyServiceExternalIPs', 'off')],
  ['1.2.4', 'Client certificate for kubelets', both('kubelet-client-certificate', 'kubelet-client-key')],
  ['1.2.5', 'Certificates of kubelets are verified', flagIsSet('apiserver', 'kubelet-certificate-authority')],
  ['1.2.6', 'Requests are authorized', authorizer((modes) => !modes.includes('AlwaysAllow'))],
  ['1.2.7', 'Kubelets have access only to objects of their node', authorizer((modes) => modes.includes('Node'))],
  ['1.2.8', 'Role-based access control', authorizer((modes) => modes.includes('RBAC'))],
  ['1.2.9', 'Limit for Events', neverApplicable('API priority and fairness limits all requests, those for Events too')],
  ['1.2.10', 'Admission is not switched off (AlwaysAdmit)', alwaysPass('the apiserver has no such plugin')],
  ['1.2.11', 'Images are always pulled', neverApplicable('nodes also run images that were built or loaded there')],
  ['1.2.12', 'Admission plugin ServiceAccount', plugin('ServiceAccount', 'on')],
  ['1.2.13', 'Admission plugin NamespaceLifecycle', plugin('NamespaceLifecycle', 'on')],
  ['1.2.14', 'Admission plugin NodeRestriction', plugin('NodeRestriction', 'on')],
  ['1.2.15', 'No profiling', alwaysPass('the apiserver has no endpoints for profiling')],
  ['1.2.16', 'Audit log', flagIsSet('apiserver', 'audit-log-path')],
  ['1.2.17', 'Age of old audit logs', auditLimit('audit-log-maxage', '366', minLogDays)],
  ['1.2.18', 'Number of old audit logs', auditLimit('audit-log-maxbackup', '100', minLogFiles)],
  ['1.2.19', 'Size of the audit log', auditLimit('audit-log-maxsize', '100', minLogMb)],
  ['1.2.20', 'Time limit for requests', requestTimeout()],
  ['1.2.21', 'Tokens of deleted service accounts', alwaysPass('the apiserver rejects them')],
  ['1.2.22', 'Keys for service account tokens', flagIsSet('apiserver', 'service-account-key-file')],
  ['1.2.23', 'Client certificate for etcd', external('etcd-certfile', 'etcd-keyfile')],
  ['1.2.24', 'Serving certificate', both('tls-cert-file', 'tls-private-key-file')],
  ['1.2.25', 'CA bundle for client certificates', flagIsSet('apiserver', 'client-ca-file')],
  ['1.2.26', 'Certificate of etcd is verified', external('etcd-cafile')],
  ['1.2.27', 'Secrets are encrypted in the store', encryption()],
  ['1.2.28', 'Strong encryption of Secrets', encryptionProviders()],
  ['1.2.29', 'Strong cipher suites', alwaysPass('the apiserver offers only TLS 1.2 and 1.3 with AES-GCM or ChaCha20')],
  ['1.2.30', 'Tokens in pods expire after an hour', tokenExpiration()],
]);

function anonymousRequests(): ControlCheck {
  return (facts) => {
    const apiserver = facts.daemons.find(({ name }) => name === 'apiserver');
    if (apiserver === undefined || facts.objects === undefined) return daemonNotRunning('apiserver');
    if (apiserver.flags.get('anonymous-auth') === 'false') return pass('--anonymous-auth=false');
    const more = unneededAnonymousBindings(facts.objects);
    if (more.length === 0) return pass('they can only read the health, the version and the address of the cluster');
    return fail(
      `anonymous users have more permissions than they need: ${more.join(', ')}`,
      // In one command, the last namespace would apply to all bindings.
      more.map((binding) => `kubectl delete ${binding}`).join(' && '),
    );
  };
}

function unset(flag: string): ControlCheck {
  return flagCheck({ daemon: 'apiserver', flag, byDefault: '', accepts: (value) => value === '', wanted: '' });
}

function both(...flags: readonly string[]): ControlCheck {
  return allChecks(...flags.map((flag) => flagIsSet('apiserver', flag)));
}

/** Creates a check that flags for an external etcd are set. It does not apply to clusters with Wherry's own store. */
function external(...flags: readonly string[]): ControlCheck {
  const exempt = ({ flags: given }: DaemonFacts): string | undefined =>
    given.has('etcd-servers') ? undefined : embeddedStore;
  const rule = { daemon: 'apiserver', byDefault: '', accepts: (value: string) => value !== '', exempt } as const;
  return allChecks(...flags.map((flag) => flagCheck({ ...rule, flag, wanted: 'FILE' })));
}

function plugin(name: string, byDefault: 'on' | 'off'): ControlCheck {
  if (byDefault === 'off')
    return flagCheck({
      daemon: 'apiserver',
      flag: 'enable-admission-plugins',
      byDefault: '',
      accepts: (value) => splitFlagList(value).includes(name),
      wanted: (value) => [...splitFlagList(value), name].join(),
    });
  return flagCheck({
    daemon: 'apiserver',
    flag: 'disable-admission-plugins',
    byDefault: '',
    accepts: (value) => !splitFlagList(value).includes(name),
    wanted: (value) =>
      splitFlagList(value)
        .filter((each) => each !== name)
        .join(),
  });
}

function authorizer(accepts: (modes: readonly string[]) => boolean): ControlCheck {
  const checkFlag = flagCheck({
    daemon: 'apiserver',
    flag: 'authorization-mode',
    byDefault: 'Node,RBAC',
    accepts: (value) => accepts(splitFlagList(value)),
    wanted: '',
  });
  return (facts) => {
    if (facts.authorization === undefined) return checkFlag(facts);
    const types = (facts.authorization?.authorizers ?? []).map(({ type = '' }) => type);
    const found = `the file of --authorization-config has the authorizers ${types.join(', ')}`;
    return accepts(types) ? pass(found) : fail(found, 'list Node and RBAC in that file, and remove AlwaysAllow');
  };
}

/** Checks that a limit of the audit log is high enough. The value 0 means no limit. */
function auditLimit(flag: string, byDefault: string, min: number): ControlCheck {
  const accepts = (value: string): boolean => Number(value) === 0 || Number(value) >= min;
  return flagCheck({ daemon: 'apiserver', flag, byDefault, accepts, wanted: String(min) });
}

function requestTimeout(): ControlCheck {
  const accepts = (value: string): boolean => Number.parseFloat(value) > 0;
  return flagCheck({ daemon: 'apiserver', flag: 'request-timeout', byDefault: '1m0s', accepts, wanted: '' });
}

function tokenExpiration(): ControlCheck {
  return flagCheck({
    daemon: 'apiserver',
    flag: 'service-account-extend-token-expiration',
    byDefault: 'true',
    accepts: (value) => value === 'false',
    wanted: 'false',
  });
}

function encryption(): ControlCheck {
  return flagCheck({
    daemon: 'apiserver',
    flag: 'encryption-provider-config',
    byDefault: '',
    accepts: (value) => value !== '',
    wanted: '/etc/wherry/encryption.yaml',
  });
}

/** Checks the first encryption provider for Secrets, which encrypts new values. */
function encryptionProviders(): ControlCheck {
  return ({ encryption: configuration }) => {
    if (configuration === undefined) return notApplicable('there is no encryption: see 1.2.27');
    const rule = configuration.resources?.find(({ resources = [] }) => resources.some((one) => secrets.includes(one)));
    const provider = Object.keys(rule?.providers?.[0] ?? {})[0] ?? 'none';
    if (strongProviders.includes(provider)) return pass(`${provider} encrypts Secrets`);
    return fail(
      `the first provider for Secrets is ${provider}`,
      `put one of ${strongProviders.join(', ')} first in the file of --encryption-provider-config`,
    );
  };
}
