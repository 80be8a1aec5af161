import { setTimeout as sleep } from 'node:timers/promises';
import type { Resource } from '@wherry/api';
import { ConnectionError } from '@wherry/client';
import * as faults from '../../../../apps/standalone/src/faults/fault.ts';
import type { Random } from '../../world/random.ts';
import type { Daemon, Process } from './cluster.ts';
import { resourceOf, type Interceptor } from './link.ts';
import type { Step } from './step.ts';
import { dependentStep } from './user-steps.ts';

/** Number of seconds after which a fault ends that has met no request. */
const waitingSeconds = 15;

/**
 * Returns a fault for the requests of one component for one of the resources, or two faults that are dangerous together.
 * @param restarts the weight of the faults that end a leader
 */
export function faultSteps(random: Random, resources: readonly Resource[], restarts: number): Step[] {
  const resource = random.pick(resources);
  const isScheduled = ['Pod', 'Node', 'PersistentVolume', 'PersistentVolumeClaim'].includes(resource.kind);
  const daemon = isScheduled && random.chance(0.35) ? 'scheduler' : 'controllers';
  const client = resource.kind === 'Pod' && random.chance(0.1) ? 'nodes' : daemon;
  const seconds = random.pick([2, 10, 20, 20, 70]);
  const skip = random.pick([0, 0, 1, 2, 4]);
  const extent = (times?: number): string => (times ? `${times} times after ${skip}` : `for ${seconds} s`);
  const inject = (fault: faults.Fault, times?: number): Step => ({
    text: `${fault.name} for ${client} on ${resource.kind}, ${extent(times)}`,
    async run(cluster, history) {
      using injected = cluster.faults.inject({ client, kind: resource.kind, ...(times && { times, skip }) }, fault);
      await sleep((times ? waitingSeconds : seconds) * 1_000);
      history.count(`hit of ${fault.name}`, injected.hits);
    },
  });
  const times = random.chance(0.75) ? random.pick([1, 1, 3]) : undefined;
  const lostAnswer = random.pick([
    inject(faults.connectionReset(), times),
    inject(faults.timeoutAfterWrite(), times),
    atWrite('lateCommit', daemon, resource, skip, commitLate(random.pick([20, 500, 4_000]))),
  ]);
  const late = inject(random.pick([faults.lateEvents(), faults.lostEvents()]));
  const kill = atWrite('killAfterWrite', daemon, resource, skip, killAfterWrite);
  const end = processStep(daemon, random.pick(['kill', 'stop', 'cut off', 'restart both of']), seconds);
  const old = inject(faults.oldList({ revisionsBehind: random.pick([10, 40, 150]) }));
  const refusal = inject(random.pick([faults.conflict(), faults.serverError()]), times);
  const slow = atWrite('slowWrite', daemon, resource, skip, (_leader, send) => sleep(3_000).then(send));
  const delay = random.pick([slow, inject(faults.tooManyRequests(), times), inject(faults.expiredWatch(), times)]);
  if (random.chance(restarts / 4)) return random.pick([[kill], [late, kill], [late, end], [end], [old, end]]);
  return random.pick([
    [lostAnswer],
    [late, lostAnswer],
    [late, lostAnswer],
    [late],
    [late],
    [refusal],
    [refusal],
    [delay],
    [inject(faults.lostEvents()), after(seconds - 1, dependentStep(random, resource))],
  ]);
}

function after(seconds: number, step: Step): Step {
  return {
    text: `${step.text}, after ${seconds} s`,
    run: (...given) => sleep(seconds * 1_000).then(() => step.run(...given)),
  };
}

function processStep(daemon: Daemon, action: string, seconds: number): Step {
  return {
    text: `${action} the ${daemon}${action === 'cut off' ? ` for ${seconds} s` : ''}`,
    async run(cluster) {
      const leader = cluster.leader(daemon);
      if (action === 'kill') leader?.kill();
      else if (action === 'stop') leader?.stop();
      else if (action === 'cut off') leader?.link.cut(seconds * 1_000);
      else for (const one of cluster.processes) if (one.daemon === daemon) one.stop();
      await sleep(seconds * 1_000);
    },
  };
}

type WriteFault = (leader: Process, send: Parameters<Interceptor>[1]) => ReturnType<Interceptor>;

/** Applies a fault to one write of the leader. */
function atWrite(name: string, daemon: Daemon, resource: Resource, skip: number, fault: WriteFault): Step {
  return {
    text: `${name} for ${daemon} on ${resource.kind}, after ${skip}`,
    async run(cluster, history) {
      const leader = cluster.leader(daemon);
      if (leader === undefined) return;
      const others = leader.link.intercept;
      let remaining = skip;
      leader.link.intercept = (request, send) => {
        if (resourceOf(request) !== resource.plural) return others(request, send);
        const isHit = remaining === 0;
        remaining--;
        if (!isHit) return others(request, send);
        history.count(`hit of ${name}`);
        history.note(`${name} hits ${request.method} ${request.path} of ${leader.name}`, true);
        return fault(leader, send);
      };
      await sleep(waitingSeconds * 1_000);
      remaining = -1;
    },
  };
}

const killAfterWrite: WriteFault = (leader, send) => send().finally(() => leader.kill());

/** The client gives up at once, but its write is committed later. */
function commitLate(delayMs: number): WriteFault {
  return async (_leader, send) => {
    // Nobody receives the response. The write is lost if its process has ended by then.
    setTimeout(() => void Promise.allSettled([send()]), delayMs);
    throw new ConnectionError('', 'no answer in time', { sent: true });
  };
}
