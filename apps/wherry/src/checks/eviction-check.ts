import { quantityValue, tryParseQuantity } from '@wherry/apimachinery';
import type { Component } from '../config/host.ts';
import type { DiskFacts } from './facts/host-facts.ts';

/** Free disk space below which the kubelet evicts pods, by eviction signal. The values are upstream's defaults. */
const defaultThresholds: Readonly<Record<string, string>> = { 'nodefs.available': '10%', 'imagefs.available': '15%' };
const flag = '--eviction-hard=';
const gibibyte = 2 ** 30;

/** Forecast of whether the kubelet will evict pods after an upgrade, because a disk has too little free space. */
export interface EvictionForecast {
  /** Message for the user with the free space and the eviction threshold of each disk. */
  announcement: string;
  /** Disks that are already below their threshold, so that the kubelet would evict pods at once. */
  problems: string[];
}

/** Compares the free disk space with the thresholds of the kubelet that an upgrade will start. */
export function forecastEvictions(kubelet: Pick<Component, 'args'>, disks: readonly DiskFacts[]): EvictionForecast {
  const found = disks.flatMap((disk) => {
    const minBytes = evictionThresholdBytes(kubelet, disk);
    return minBytes === 0 ? [] : [{ ...disk, minBytes }];
  });
  const describe = ({ path, minBytes, freeBytes }: (typeof found)[number]): string =>
    `${path} has ${gib(freeBytes)} free, and below ${gib(minBytes)} the kubelet evicts pods`;
  return {
    announcement: found.length === 0 ? 'the kubelet evicts no pods for it' : found.map(describe).join('; '),
    problems: found
      .filter(({ freeBytes, minBytes }) => freeBytes < minBytes)
      .map(
        (disk) =>
          `${describe(disk)}: free disk space first, or set other thresholds with "wherry settings set kubelet.eviction-hard=..."`,
      ),
  };
}

/** Returns the free space of a disk below which a kubelet evicts pods. */
export function evictionThresholdBytes(
  kubelet: Pick<Component, 'args'>,
  disk: Pick<DiskFacts, 'totalBytes' | 'hasImages'>,
): number {
  const thresholds = thresholdsOf(kubelet);
  const signals = ['nodefs.available', ...(disk.hasImages ? ['imagefs.available'] : [])];
  return Math.max(...signals.map((signal) => bytesOf(thresholds[signal], disk.totalBytes)));
}

function thresholdsOf({ args }: Pick<Component, 'args'>): Readonly<Record<string, string>> {
  const given = args.filter((arg) => arg.startsWith(flag)).map((arg) => arg.slice(flag.length));
  if (given.length === 0) return defaultThresholds;
  return Object.fromEntries(
    given
      .join()
      .split(',')
      .map((item) => item.split('<', 2) as [string, string]),
  );
}

function bytesOf(threshold: string | undefined, totalBytes: number): number {
  // Upstream's ways to disable a threshold.
  if (threshold === undefined || threshold === '100%') return 0;
  if (threshold.endsWith('%')) return (Number.parseFloat(threshold) / 100) * totalBytes;
  const quantity = tryParseQuantity(threshold);
  return typeof quantity === 'string' ? 0 : quantityValue(quantity);
}

function gib(bytes: number): string {
  return `${(bytes / gibibyte).toFixed(1)} GiB`;
}
