import { spawnSync } from 'node:child_process';
import { beforeAll, expect, test } from 'vitest';
import { globalFlags } from '@wherry/command-line';
import { kubectlCommands } from '../command-list.ts';
import { bashCompletion, zshCompletion } from './completion.ts';

let script = '';
beforeAll(async () => {
  const specs = await Promise.all(kubectlCommands.map(async (entry) => await entry.load()));
  script = bashCompletion(specs, globalFlags);
  expect(zshCompletion(specs, globalFlags)).toContain(script);
});

/** Returns the words that bash suggests. A fake `wherry` program returns the names of the cluster's objects. */
function complete(...words: string[]): string[] {
  const quoted = words.map((word) => `'${word}'`).join(' ');
  const ask = `wherry() { case $1 in api-resources) echo pods deployments.apps;; get) case "$*" in
  *'-n shop'* | *'--namespace shop'*) echo cart;; 'get namespaces'*) echo shop;; *) echo web-1 web-2;; esac;; esac; }
COMP_WORDS=(${quoted}); COMP_CWORD=${words.length - 1}; _wherry; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const run = spawnSync('bash', ['--norc', '-c', `${script}\n${ask}`], { encoding: 'utf8' });
  expect(run.stderr).toBe('');
  return run.stdout.trim().split('\n');
}

test('commands, subcommands and flags are completed', () => {
  expect(complete('wherry', 'ro')).toEqual(['rollout']);
  expect(complete('wherry', 'rollout', 'st')).toEqual(['status']);
  expect(complete('wherry', 'get', '--show-l')).toEqual(['--show-labels']);
  expect(complete('wherry', 'get', '--kubec')).toEqual(['--kubeconfig']);
});

test('resource types and names are completed from the cluster', () => {
  expect(complete('wherry', 'get', 'dep')).toEqual(['deployments.apps']);
  expect(complete('wherry', 'describe', 'pods', 'web')).toEqual(['web-1', 'web-2']);
  expect(complete('wherry', 'logs', '-f', '')).toEqual(['web-1', 'web-2']);
});

test('names come from the namespace on the command line, wherever the flag stands', () => {
  expect(complete('wherry', '-n', 'shop', 'get', 'pods', '')).toEqual(['cart']);
  expect(complete('wherry', 'logs', '--namespace', '=', 'shop', '')).toEqual(['cart']);
  expect(complete('wherry', 'get', '-o', 'wide', '--namespace=shop', 'pods', '')).toEqual(['cart']);
  expect(complete('wherry', 'get', 'pods', '-n', '')).toEqual(['shop']);
});

test('only arguments that the command accepts are offered', () => {
  expect(complete('wherry', 'rollout', 'status', '')).toEqual(['daemonset', 'deployment', 'statefulset']);
  expect(complete('wherry', 'rollout', 'status', 'deployment/w')).toEqual(['deployment/web-1', 'deployment/web-2']);
  expect(complete('wherry', 'scale', 'p')).toEqual(['']);
  expect(complete('wherry', 'logs', 'web-1', 'w')).toEqual(['']);
});

test('every command in the list can be loaded and has the listed name', async () => {
  for (const entry of kubectlCommands) expect((await entry.load()).name).toBe(entry.name);
});
