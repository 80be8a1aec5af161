import { describe, expect, test } from 'vitest';
import {
  type SupervisorAction,
  type ServiceHistories,
  planServices,
  type ServiceProcess,
  type DesiredService,
} from './supervise-plan.ts';

/** Simulated daemons and processes, with a clock that the test controls. */
class World {
  now = 1_000_000;
  history: ServiceHistories = {};
  services: DesiredService[] = [];
  processes: Record<string, ServiceProcess> = {};
  stopAll = false;
  hanging: string[] = [];
  nextPid = 100;
  wakeAt: number | undefined;

  want(name: string, generation = 1, wanted = true): void {
    const service = { name, command: ['node', name], wanted, generation };
    const at = this.services.findIndex((other) => other.name === name);
    if (at === -1) this.services.push(service);
    else this.services[at] = service;
  }

  /** Plans once and starts daemons, like the supervisor. */
  turn(): SupervisorAction[] {
    const { services, processes, stopAll, hanging, now } = this;
    const plan = planServices({ services, history: this.history, processes, stopAll, hanging, now });
    const history: Record<string, (typeof plan.history)[string]> = { ...plan.history };
    for (const action of plan.actions) {
      if (action.do !== 'start') continue;
      const pid = this.nextPid++;
      this.processes[action.name] = { pid, command: action.command, startedAt: this.now };
      history[action.name] = { ...history[action.name]!, pid };
    }
    this.history = history;
    this.wakeAt = plan.wakeAt;
    return [...plan.actions];
  }

  dies(name: string): void {
    delete this.processes[name];
  }

  /** Returns the time in milliseconds between the end of a daemon and its next start. */
  delayAfterEnd(name: string): number {
    this.dies(name);
    expect(this.turn()).toEqual([]);
    const wait = this.wakeAt! - this.now;
    this.now = this.wakeAt! - 1;
    expect(this.turn()).toEqual([]);
    this.now += 1;
    expect(this.turn()).toMatchObject([{ do: 'start', name }]);
    return wait;
  }
}

describe('the plan of the supervisor', () => {
  test('starts daemons in their order, and does nothing while they run', () => {
    const world = new World();
    world.want('apiserver');
    world.want('kubelet');
    expect(world.turn().map(({ name }) => name)).toEqual(['apiserver', 'kubelet']);
    expect(world.turn()).toEqual([]);
    expect(world.wakeAt).toBeUndefined();
  });

  test('waits 1 s after the first failure, and twice as long after each further one, up to 60 s', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    const delays = Array.from({ length: 9 }, () => world.delayAfterEnd('kubelet'));
    expect(delays).toEqual([1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000, 60_000]);
    expect(world.history['kubelet']).toMatchObject({ restarts: 9, failures: 9 });
  });

  test('resets the failure count of a daemon that ran for two minutes', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    world.delayAfterEnd('kubelet');
    world.delayAfterEnd('kubelet');
    world.turn();
    expect(world.wakeAt).toBe(world.now + 120_000);
    world.now += 119_999;
    world.turn();
    expect(world.history['kubelet']?.failures).toBe(2);
    world.now += 1;
    world.turn();
    expect(world.history['kubelet']?.failures).toBe(0);
    expect(world.delayAfterEnd('kubelet')).toBe(1_000);
  });

  test('restarts immediately and without counting a failure when the generation increases', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    const { pid } = world.processes['kubelet']!;
    world.want('kubelet', 2);
    expect(world.turn()).toEqual([{ do: 'signal', name: 'kubelet', pid, signal: 'SIGTERM' }]);
    expect(world.turn()).toEqual([]);
    world.dies('kubelet');
    expect(world.turn()).toEqual([{ do: 'start', name: 'kubelet', command: ['node', 'kubelet'] }]);
    expect(world.history['kubelet']).toMatchObject({ restarts: 0, failures: 0 });
  });

  test('ignores the back-off time for a requested restart', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    world.dies('kubelet');
    world.turn();
    world.want('kubelet', 2);
    expect(world.turn()).toEqual([{ do: 'start', name: 'kubelet', command: ['node', 'kubelet'] }]);
  });

  test('kills a daemon that has not stopped after 15 s', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    world.want('kubelet', 1, false);
    world.turn();
    expect(world.wakeAt).toBe(world.now + 15_000);
    world.now += 14_999;
    expect(world.turn()).toEqual([]);
    world.now += 1;
    expect(world.turn()).toMatchObject([{ do: 'signal', signal: 'SIGKILL' }]);
    world.dies('kubelet');
    expect(world.turn()).toEqual([]);
    expect(world.history).toEqual({});
  });

  test('kills a daemon that hangs, and restarts it like one that has failed', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    const { pid } = world.processes['kubelet']!;
    world.hanging = ['kubelet'];
    expect(world.turn()).toEqual([{ do: 'signal', name: 'kubelet', pid, signal: 'SIGKILL' }]);
    world.hanging = [];
    expect(world.delayAfterEnd('kubelet')).toBe(1_000);
    expect(world.history['kubelet']).toMatchObject({ restarts: 1 });
  });

  test('stops daemons one after the other in reverse order', () => {
    const world = new World();
    for (const name of ['apiserver', 'scheduler', 'kubelet']) world.want(name);
    world.turn();
    world.stopAll = true;
    for (const name of ['kubelet', 'scheduler', 'apiserver']) {
      expect(world.turn()).toMatchObject([{ do: 'signal', name, signal: 'SIGTERM' }]);
      expect(world.turn()).toEqual([]);
      world.dies(name);
    }
    expect(world.turn()).toEqual([]);
    expect(world.history).toEqual({});
  });

  test('stops a daemon that is no longer wanted', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    world.services = [];
    expect(world.turn()).toMatchObject([{ do: 'signal', name: 'kubelet', signal: 'SIGTERM' }]);
    world.dies('kubelet');
    world.turn();
    expect(world.history).toEqual({});
  });

  test('adopts a process with the expected command line, and replaces any other', () => {
    const world = new World();
    world.want('apiserver', 7);
    world.want('kubelet', 7);
    world.processes = {
      apiserver: { pid: 1, command: ['node', 'apiserver'], startedAt: 5_000 },
      kubelet: { pid: 2, command: ['node', 'kubelet', '--old'], startedAt: 5_000 },
    };
    expect(world.turn()).toEqual([{ do: 'signal', name: 'kubelet', pid: 2, signal: 'SIGTERM' }]);
    expect(world.history['apiserver']).toMatchObject({ pid: 1, startedAt: 5_000, generation: 7, restarts: 0 });
  });

  test('keeps the restart count when the supervisor itself restarts', () => {
    const world = new World();
    world.want('kubelet');
    world.turn();
    world.delayAfterEnd('kubelet');
    world.history = JSON.parse(JSON.stringify(world.history)) as ServiceHistories;
    expect(world.turn()).toEqual([]);
    expect(world.history['kubelet']).toMatchObject({ restarts: 1, failures: 1 });
  });
});
