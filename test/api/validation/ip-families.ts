/** Sends combinations of ipFamilyPolicy, ipFamilies and clusterIPs to two apiservers, and compares their answers. */
import { services, type Service, type ServiceSpec } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';

/** The ranges of the clusters to compare. */
export const serviceRanges = ['10.96.0.0/16', 'fd00:96::/112', 'fd00:96::/64,10.96.0.0/16'];

const v4 = '10.96.0.100';
const v6 = 'fd00:96::64';
const policies = [undefined, 'SingleStack', 'PreferDualStack', 'RequireDualStack'];
const families = [undefined, ['IPv4'], ['IPv6'], ['IPv4', 'IPv6'], ['IPv6', 'IPv4']];
const plain = { selector: { app: 'a' }, ports: [{ port: 80 }] };
const dryRun = { dryRun: true };

/** Services to update. They have fixed addresses, so that both apiservers receive the same requests. */
function storedSpecs(ranges: string): ServiceSpec[] {
  const ips = (host: number) => ranges.split(',').map((range) => range.replace(/0?\/\d+$/, String(host)));
  return [
    { ...plain, ...withIps(ips(11).slice(0, 1)) },
    { ...plain, ...withIps(ips(12)), ipFamilyPolicy: 'PreferDualStack' },
    {
      ...plain,
      ...withIps(ips(13).toReversed()),
      ipFamilyPolicy: ranges.includes(',') ? 'RequireDualStack' : undefined,
    },
    { ...plain, clusterIP: 'None', ipFamilyPolicy: 'PreferDualStack' },
    { clusterIP: 'None' },
    { type: 'ExternalName', externalName: 'example.com' },
  ];
}

/** Returns the number of requests, and a text for each one whose answers differ. */
export async function compareIpFamilies(
  ranges: string,
  clients: readonly [upstream: RestClient, wherry: RestClient],
): Promise<{ requests: number; differences: string[] }> {
  const differences: string[] = [];
  let requests = 0;
  async function compare(what: string, send: (client: RestClient) => Promise<Service>): Promise<void> {
    const [upstream, wherry] = await Promise.all(clients.map((client) => answerOf(send(client))));
    requests++;
    if (upstream !== wherry) differences.push(`${what}\n  upstream: ${upstream}\n  Wherry:   ${wherry}`);
  }
  const named = (name: string, spec: ServiceSpec): Service => ({ metadata: { name, namespace: 'default' }, spec });
  for (const base of [plain, { ports: plain.ports }]) {
    for (const spec of combinations(base, [[], ['None'], [v4], [v6], [v4, v6], [v6, v4]]))
      await compare(`create ${JSON.stringify(spec)}`, (client) =>
        client.resource(services).create(named('new', spec), dryRun),
      );
  }
  for (const [index, stored] of storedSpecs(ranges).entries()) {
    const name = `stored-${index}`;
    await compare(`create ${JSON.stringify(stored)}`, (client) =>
      client.resource(services).create(named(name, stored)),
    );
    const old = stored.clusterIPs ?? (stored.clusterIP ? [stored.clusterIP] : []);
    const first = old.slice(0, 1);
    const external = { ...stored, type: 'ExternalName', externalName: 'example.com' };
    const base = stored.type === 'ExternalName' ? plain : { selector: stored.selector, ports: stored.ports };
    for (const spec of [external, ...combinations(base, [[], old, first, [...first, v4], [...first, v6]])]) {
      const what = `update ${JSON.stringify(stored)} to ${JSON.stringify(spec)}`;
      await compare(what, (client) => client.resource(services).update(named(name, spec), dryRun));
    }
  }
  return { requests, differences };
}

function* combinations(base: ServiceSpec, addresses: readonly string[][]): Iterable<ServiceSpec> {
  for (const ips of new Map(addresses.map((list) => [list.join(), list])).values())
    for (const ipFamilyPolicy of policies)
      for (const ipFamilies of families) yield { ...base, ...withIps(ips), ipFamilyPolicy, ipFamilies };
}

function withIps(clusterIPs: string[]): ServiceSpec {
  return clusterIPs.length === 0 ? {} : { clusterIP: clusterIPs[0], clusterIPs };
}

/** Describes an answer without the values of addresses, which are random. */
async function answerOf(request: Promise<Service>): Promise<string> {
  try {
    const { ipFamilyPolicy, ipFamilies, clusterIPs = [] } = (await request).spec;
    const addresses = clusterIPs.map((ip) => {
      if (ip === 'None') return ip;
      return ip.includes(':') ? 6 : 4;
    });
    return JSON.stringify([ipFamilyPolicy, ipFamilies, addresses]);
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    return `${error.code} ${error.message}`;
  }
}
