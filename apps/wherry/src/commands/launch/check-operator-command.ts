import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { waitForAbort } from '@wherry/basics';
import { programPath } from '@wherry/bundle/program-path';
import {
  array,
  bool,
  CliError,
  duration,
  int,
  list,
  SilentExit,
  string,
  UsageError,
  type CommandSpec,
  type Invocation,
} from '@wherry/command-line';
import { defineClusterCommand } from '../needs/define.ts';
import { abortOnClose, exitOnStdinCloseFlag } from './stdin-close.ts';

const flags = {
  filename: array(
    "A manifest, or a folder of manifests, with the operator's definitions, roles and webhooks. Repeat the flag for several.",
    { short: 'f' },
  ),
  'service-account': string("The operator's account, as NAMESPACE/NAME. By default it is taken from the manifests."),
  env: array(
    'A variable for the operator, as NAME=VALUE, or as NAME to pass your own value. Repeat the flag for several.',
  ),
  'webhook-port': int("The port of the operator's webhooks, unless it gets {webhook-port}", 9443),
  plan: array(
    'Run only this plan, or those that begin with it, such as "kill" or "kill:2". Repeat the flag for several.',
  ),
  repeat: int('The number of times that each plan runs', 1),
  ignore: array('Objects or fields that are not compared, as KIND[/NAME][:FIELD]. Repeat the flag for several.'),
  parallel: int('The number of runs at the same time. Set to 0 for the number of cores, at most 4.', 0),
  budget: duration('The time for the whole check. Plans that do not fit are undecided.', 600_000),
  settle: duration('The idle time after which a step is complete', 1_000),
  patience: duration(
    "The idle time after which a wrong state is final. It must be longer than the operator's retry delay.",
    10_000,
  ),
  nodes: int('The number of simulated nodes', 1),
  realistic: bool('Simulate storage, load balancers and probes'),
  controllers: list('The built-in controllers to run, such as "*,-job-controller". By default all run.'),
  json: bool('Print the report as JSON'),
  junit: string('A file to which the report is written as JUnit XML'),
  'exit-on-stdin-close': exitOnStdinCloseFlag,
};

export const checkOperatorCommand: CommandSpec = defineClusterCommand({
  name: 'check-operator',
  summary: 'Find bugs in an operator by running it with crashes, lost answers and late events',
  usage: 'SCENARIO [flags] -- COMMAND [args...]',
  description: `Run an operator through a scenario without faults, then once for each planned fault, and compare the results.

SCENARIO is a manifest, or a folder of steps such as 1-create.yaml, 1-expect.yaml and 2-delete.yaml. Each run has a new cluster with
simulated nodes, which COMMAND finds through KUBECONFIG. In its arguments, {kubeconfig}, {cert-dir}, {webhook-port} and {port} are
replaced. COMMAND runs with your rights; this is no sandbox.

The exit code is 0 if all plans passed, 1 for bad input, 2 for a finding, and 3 if a plan is undecided.`,
  examples: `# Check a kubebuilder project with its samples
wherry check-operator config/samples/cache_v1_memcached.yaml -f dist/install.yaml -- bin/manager

# Only kill the operator, and write a report for CI
wherry check-operator scenario/ -f deploy/ --plan=kill --junit=report.xml -- python3 main.py`,
  flags,
  needs: [],
  run: async (invocation) => {
    const { flags: given, io, out, err } = invocation;
    const options = optionsOf(invocation);
    const child = spawn(process.execPath, [programPath('check-operator')], { cwd: io.cwd, env: io.env });
    child.stdin.write(`${JSON.stringify(options)}\n`);
    child.stdout.setEncoding('utf8').on('data', out);
    child.stderr.setEncoding('utf8').on('data', err);
    const stop = new AbortController();
    if (given['exit-on-stdin-close']) abortOnClose(io.stdin, stop);
    void Promise.race([waitForAbort(io.signal), waitForAbort(stop.signal)]).then(() => child.stdin.destroy());
    const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
    if (stop.signal.aborted && code === 130) throw new CliError('standard input was closed before the check had ended');
    stop.abort();
    if (code === null && !io.signal.aborted) throw new CliError(`the checker was ended by ${signal}`);
    if (code !== 0) throw new SilentExit(code ?? 130);
  },
});

/** Returns the options for the program in apps/check-operator. */
function optionsOf({ args, argsBeforeDash, flags: given, io }: Invocation<typeof flags>): object {
  const [scenario, ...command] = args;
  if (argsBeforeDash !== 1 || command.length === 0)
    throw new UsageError('expected one scenario, then -- and the command that starts the operator');
  if (given.nodes < 0 || given.nodes > 100) throw new CliError(`--nodes must be from 0 to 100, not ${given.nodes}`);
  const variables = given.env.map((text) => {
    const [, name = '', value = io.env[name]] = /^([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
    if (value === undefined) throw new CliError(`--env=${text}: this variable is not set. Write NAME=VALUE`);
    return [name, value] as const;
  });
  const { repeat, ignore, budget, settle, patience, nodes, realistic, json, junit } = given;
  return {
    scenario,
    command,
    repeat,
    ignore,
    budget,
    settle,
    patience,
    json,
    junit,
    manifests: given.filename,
    serviceAccount: given['service-account'] || undefined,
    env: Object.fromEntries(variables),
    webhookPort: given['webhook-port'],
    plans: given.plan,
    parallel: given.parallel || undefined,
    cluster: { nodes, realistic, controllers: given.controllers.length === 0 ? true : { names: given.controllers } },
  };
}
