import { mustParseCidr } from '@wherry/basics';
import { expect, test } from 'vitest';
import { checkForwardChains } from './forward-chains.ts';

test.each([
  ['inet filter forward', 'drop', '', 1],
  ['inet filter FORWARD', 'drop', 'iifname "docker0" accept', 1],
  ['inet filter forward', 'drop', 'iifname "wherry0" accept', 0],
  ['ip6 filter forward', 'drop', '', 0],
  ['ip filter FORWARD', 'drop', '', 0],
  ['ip docker-bridges filter-FORWARD', 'accept', '', 0],
])('the chain %s with the policy %s and the rules %j gives %i warnings', async (path, policy, rules, count) => {
  const [family, table, name] = path.split(' ');
  const chains = JSON.stringify({
    nftables: [{ metainfo: {} }, { chain: { family, table, name, hook: 'forward', policy } }],
  });
  const nft = async (...args: string[]): Promise<string> => (args.includes('chains') ? chains : rules);
  expect(await checkForwardChains(mustParseCidr('10.244.0.0/16'), nft)).toHaveLength(count);
});
