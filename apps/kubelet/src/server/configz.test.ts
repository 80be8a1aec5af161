import { parseFlags } from '@wherry/daemon';
import { expect, test } from 'vitest';
import { kubeletFlags } from '../options.ts';
import { configz } from './configz.ts';

test('the configuration has upstream’s names, and durations in Go’s format', async () => {
  const argv = [
    '--cluster-dns=10.96.0.10',
    '--eviction-hard=memory.available<1Gi',
    '--node-status-report-frequency=90s',
    '--pod-max-pids=500',
  ];
  const options = await parseFlags({ name: 'kubelet', description: '', version: '' }, kubeletFlags, argv);
  expect(configz(options, { cgroupDriver: 'systemd' })).toMatchObject({
    kubeletconfig: {
      clusterDNS: ['10.96.0.10'],
      cgroupDriver: 'systemd',
      podPidsLimit: 500,
      seccompDefault: false,
      streamingConnectionIdleTimeout: '4h0m0s',
      evictionHard: { 'memory.available': '1Gi' },
      evictionPressureTransitionPeriod: '5m0s',
      nodeStatusReportFrequency: '1m30s',
      imageMaximumGCAge: '0s',
    },
  });
});
