import { isDns1123Label } from '@wherry/apimachinery';
import { parseDuration } from '@wherry/basics';
import type { Section } from './setting.ts';

export const defaultDnsDomain = 'cluster.local';

/*
 * All settings. The types, the schema of ClusterConfiguration, the defaults, the checks of single values, the names and
 * the help of `wherry settings`, and the fields that hosts store come from these rows.
 */

/** The settings of all hosts. A cluster of `init` keeps them in a ConfigMap, so clients of the API can change them. */
export const clusterSettings = {
  /** The load balancer in front of the apiservers, as `host:port`. */
  controlPlaneEndpoint: { type: 'text', isFixed: true },
  /** Whether that address is a virtual IP of the control planes, so that no load balancer is needed. */
  announceEndpoint: { type: 'boolean', isFixed: true },
  networking: {
    podSubnet: { type: 'text', isFixed: true, default: '10.244.0.0/16' },
    serviceSubnet: { type: 'text', isFixed: true, default: '10.96.0.0/16' },
    dnsDomain: { type: 'text', isFixed: true, default: defaultDnsDomain, check: checkDomain },
  },
  podNetwork: {
    /** With `none`, an add-on such as Flannel provides the pod network. */
    backend: {
      type: 'text',
      isFixed: true,
      default: 'vxlan',
      choice: { flag: '--pod-network-backend', values: ['vxlan', 'host-gw', 'wireguard', 'none'] },
    },
  },
  apiServer: {
    /** Additional names and addresses for the certificates of apiservers. */
    certSANs: { type: 'list' },
    extraArgs: { type: 'flags', name: 'apiserver' },
  },
  controllerManager: { extraArgs: { type: 'flags', name: 'controller-manager' } },
  scheduler: { extraArgs: { type: 'flags', name: 'scheduler' } },
  proxy: { extraArgs: { type: 'flags', name: 'kube-proxy' } },
  /** The store, which is a part of the apiservers. Its flags have etcd's names. */
  etcd: { local: { extraArgs: { type: 'flags', name: 'etcd' } } },
  backup: {
    /** Without an interval, there are no scheduled backups. */
    interval: { type: 'text', name: 'backup.interval', check: checkInterval },
    /** The number of backups to keep on each host. */
    retention: { type: 'number', name: 'backup.retention', check: checkRetention },
    /** Only a proposal to the other hosts. Each uses `hostBackup.directory`. */
    directory: { type: 'text', name: 'backup.directory', check: checkPath },
  },
} as const satisfies Section;

/**
 * The settings of one host, which no client of the API can change. A setting belongs here if it decides where root
 * writes, what root runs, or whether keys leave their folder.
 */
export const hostSettings = {
  kubeletExtraArgs: { type: 'flags', name: 'kubelet' },
  hostBackup: {
    directory: { type: 'text', name: 'backup.directory', check: checkPath },
    /** Whether the backups of a control plane contain its keys and settings, besides the store. */
    keys: { type: 'switch', name: 'backup.keys' },
    volumes: { type: 'switch', name: 'backup.volumes' },
    /** A program that runs after each backup, with the path of the file as its argument. */
    command: { type: 'text', name: 'backup.command', check: checkPath },
  },
} as const satisfies Section;

const minIntervalMs = 60_000;
const maxRetention = 1000;
/** A search domain of a pod has at most 253 characters, and begins with its namespace and `.svc.`. */
const maxDomainLength = 185;

function checkDomain(domain: string): string | undefined {
  const isValid =
    domain.length <= maxDomainLength && domain.split('.').every((label) => isDns1123Label(label).length === 0);
  return isValid
    ? undefined
    : `${JSON.stringify(domain)} is not a DNS domain in lower case, such as ${defaultDnsDomain}`;
}

function checkInterval(interval: string): string | undefined {
  if ((parseDuration(interval) ?? 0) >= minIntervalMs) return undefined;
  return `${JSON.stringify(interval)} is not a duration of at least 1m, such as 12h`;
}

function checkRetention(retention: number): string | undefined {
  if (Number.isInteger(retention) && retention >= 1 && retention <= maxRetention) return undefined;
  return `${retention} is not a number from 1 to ${maxRetention}`;
}

function checkPath(path: string): string | undefined {
  return /^\/[^\0\r\n]+$/.test(path) ? undefined : `${JSON.stringify(path)} is not an absolute path`;
}
