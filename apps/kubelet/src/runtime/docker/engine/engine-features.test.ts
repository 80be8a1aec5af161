import { expect, test } from 'vitest';
import { parseEngineFeatures } from './engine-features.ts';

test('the features of an engine are read from its description', () => {
  const old = {
    ServerVersion: '20.10.24+dfsg1',
    KernelVersion: '6.1.0-18-amd64',
    CgroupDriver: 'cgroupfs',
    DockerRootDir: '/data/docker',
    Runtimes: { runc: {}, 'io.containerd.runc.v2': {} },
    SecurityOptions: ['name=seccomp,profile=default'],
  };
  expect(parseEngineFeatures(old, 'pause')).toEqual({
    name: 'docker',
    version: '20.10.24+dfsg1',
    sandboxImage: 'pause',
    handlers: ['io.containerd.runc.v2', 'runc'].map((name) => ({ name, mapsUsers: false, recursiveReadOnly: false })),
    seLinux: false,
    strictGroups: true,
    cdi: false,
    mapsUsers: false,
    appArmor: false,
    recursiveReadOnly: false,
    cgroupDriver: 'cgroupfs',
    imageFsPath: '/data/docker',
  });
  const options = ['name=apparmor', 'name=userns'];
  const current = { ...old, ServerVersion: '28.1.1', CgroupDriver: 'systemd', SecurityOptions: options };
  expect(parseEngineFeatures(current, 'pause')).toMatchObject({
    mapsUsers: true,
    appArmor: true,
    recursiveReadOnly: true,
    cgroupDriver: 'systemd',
  });
  expect(parseEngineFeatures({ ...current, CDISpecDirs: ['/etc/cdi'] }, 'pause').cdi).toBe(true);
  expect(parseEngineFeatures({ ...current, KernelVersion: '5.10.0-28-amd64' }, 'pause').recursiveReadOnly).toBe(false);
});
