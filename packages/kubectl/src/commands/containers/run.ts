import { array, bool, CliError, defineCommand, duration, type FlagValues, string } from '@wherry/command-line';
import { ResultPrinter } from '../../printing/result-printer.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { overrideFlags } from '../../resources/local-patch.ts';
import { parseDryRun } from '../../resources/write-options.ts';
import { builtInResource, createFromFlags, createFlags } from '../create/create-from-flags.ts';
import { parseLabelPairs } from '../../resources/labels.ts';

const pods = builtInResource('', 'Pod', 'pods');
const services = builtInResource('', 'Service', 'services');

const flags = {
  ...createFlags,
  ...overrideFlags,
  'field-manager': { ...createFlags['field-manager'], initial: 'kubectl-run' },
  annotations: array('Annotations to apply to the pod.'),
  attach: bool('If true, wait for the Pod to start running, and then attach to the Pod as if attach were called.'),
  command: bool('If true and extra arguments are present, use them as the command field rather than the args field.'),
  env: array('Environment variables to set in the container.'),
  expose: bool('If true, create a ClusterIP service associated with the pod. Requires `--port`.'),
  image: string('The image for the container to run.'),
  'image-pull-policy': string('The image pull policy for the container.'),
  labels: string('Comma separated labels to apply to the pod.', '', { short: 'l' }),
  'leave-stdin-open': bool('If true, leave stdin open after the first attach completes.'),
  'pod-running-timeout': duration('The length of time to wait until at least one pod is running', 60_000),
  port: string('The port that this container exposes.'),
  privileged: bool('If true, run the container in privileged mode.'),
  quiet: bool('If true, suppress prompt messages.', false, { short: 'q' }),
  restart: string('The restart policy for this Pod. Legal values [Always, OnFailure, Never].', 'Always'),
  rm: bool('If true, delete the pod after it exits. Only valid when attaching to the container.'),
  stdin: bool('Keep stdin open on the container in the pod, even if nothing is attached.', false, { short: 'i' }),
  tty: bool('Allocate a TTY for the container in the pod.', false, { short: 't' }),
};

export const run = defineCommand({
  name: 'run',
  summary: 'Run a particular image on the cluster',
  usage: 'NAME --image=image [--env="key=value"] [--port=port] [--command] -- [COMMAND] [args...]',
  examples: `# Start a pod
wherry run web --image=nginx --port=80
# Open a shell in a new pod, and delete the pod afterwards
wherry run -it --rm try --image=busybox --restart=Never -- sh`,
  flags,
  run: async (invocation) => {
    const { flags: given, args } = invocation;
    const [name, ...command] = args;
    if (!invocation.changed('image')) throw new CliError('required flag(s) "image" not set');
    if (name === undefined) throw new CliError('NAME is required for run');
    checkFlags(given);
    const attached = invocation.changed('attach') ? given.attach : given.stdin;
    if (given.rm && !attached) throw new CliError('--rm should only be used for attached containers');
    const dryRun = parseDryRun(given['dry-run']);
    const pod = buildPod(name, command, given);
    const out = attached && !given.output ? () => undefined : invocation.out;
    const options = { failureSubject: '', printer: await ResultPrinter.create({ flags: given, out }, dryRun) };
    const created = await createFromFlags(invocation, pods, name, pod, options);
    if (given.expose) {
      const withoutOverrides = { ...invocation, flags: { ...given, overrides: '' } };
      try {
        await createFromFlags(withoutOverrides, services, name, buildService(name, given), options);
      } catch (error) {
        const path = resourcePath(pods, created.metadata.namespace, created.metadata.name);
        if (given.rm && dryRun === 'none') await invocation.session.request({ method: 'DELETE', path });
        throw error;
      }
    }
    if (!attached || given['dry-run'] !== 'none') return;
    const { runAttached } = await import('./run-attached.ts');
    await runAttached(invocation, created, {
      stdin: given.stdin,
      tty: given.tty,
      remove: given.rm,
      hasService: given.expose,
      quiet: given.quiet,
      timeoutMs: given['pod-running-timeout'],
    });
  },
});

type PodFlags = FlagValues<typeof flags>;

function checkFlags({ image, restart, 'image-pull-policy': pullPolicy, port, expose, stdin, tty }: PodFlags): void {
  checkChoice('restart policy', restart, ['Always', 'OnFailure', 'Never']);
  if (pullPolicy) checkChoice('image pull policy', pullPolicy, ['Always', 'IfNotPresent', 'Never']);
  if (!/^[\w][\w.\-/:]*[\w]$|^\w(?:@.+)?$|^[^@]+@sha256:[0-9a-f]{64}$/.test(image)) {
    throw new CliError(`invalid image name ${JSON.stringify(image)}: invalid reference format`);
  }
  if (tty && !stdin) throw new CliError('-i/--stdin is required for containers with -t/--tty=true');
  if (expose && !port) throw new CliError('--port must be set when exposing a service');
  if (!Number.isInteger(Number(port))) throw new CliError('--port must be a number');
}

function checkChoice(subject: string, value: string, valid: readonly string[]): void {
  if (!valid.includes(value)) throw new CliError(`invalid ${subject}: ${value}, valid values are: ${valid.join(', ')}`);
}

function buildService(name: string, given: PodFlags): Record<string, unknown> {
  const labels = given.labels ? parseLabelPairs(given.labels.split(',')).set : undefined;
  const ports = [{ port: Number(given.port), protocol: 'TCP', targetPort: Number(given.port) }];
  return {
    metadata: labels && { labels },
    spec: { ports, selector: labels ?? { run: name } },
    status: { loadBalancer: {} },
  };
}

function buildPod(name: string, command: readonly string[], given: PodFlags): Record<string, unknown> {
  const labels = given.labels ? parseLabelPairs(given.labels.split(',')).set : { run: name };
  const annotations = given.annotations.length > 0 ? parseLabelPairs(given.annotations).set : undefined;
  const env = given.env.map((pair) => {
    const equals = pair.indexOf('=');
    if (equals < 1) throw new CliError(`invalid env: ${pair}`);
    return { name: pair.slice(0, equals), value: pair.slice(equals + 1) };
  });
  const port = Number(given.port);
  if (given.port && (port < 1 || port > 65_535)) throw new CliError(`invalid port: ${given.port}`);
  const commandField = given.command ? 'command' : 'args';
  return {
    metadata: { ...(annotations ? { annotations } : {}), labels },
    spec: {
      containers: [
        {
          ...(command.length > 0 ? { [commandField]: command } : {}),
          ...(env.length > 0 ? { env } : {}),
          image: given.image,
          ...(given['image-pull-policy'] ? { imagePullPolicy: given['image-pull-policy'] } : {}),
          name,
          ...(given.port ? { ports: [{ containerPort: port }] } : {}),
          resources: {},
          ...(given.privileged ? { securityContext: { privileged: true } } : {}),
          ...(given.stdin ? { stdin: true, ...(!given['leave-stdin-open'] && { stdinOnce: true }) } : {}),
          ...(given.tty ? { tty: true } : {}),
        },
      ],
      dnsPolicy: 'ClusterFirst',
      restartPolicy: given.restart,
    },
    status: {},
  };
}
