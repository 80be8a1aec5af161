import type * as promClient from 'prom-client';
import counter from 'prom-client/lib/counter.js';
import gauge from 'prom-client/lib/gauge.js';
import histogram from 'prom-client/lib/histogram.js';
import registry from 'prom-client/lib/registry.js';

// These classes are imported from single modules of prom-client, because its index also loads the clients for the push
// gateway and for Node clusters. The types come from the index: declarations of this package must not depend on the
// declarations of the modules.
export const Counter: typeof promClient.Counter = counter;
export type Counter<Label extends string = string> = promClient.Counter<Label>;
export const Gauge: typeof promClient.Gauge = gauge;
export type Gauge<Label extends string = string> = promClient.Gauge<Label>;
export const Histogram: typeof promClient.Histogram = histogram;
export type Histogram<Label extends string = string> = promClient.Histogram<Label>;
export const Registry: typeof promClient.Registry = registry;
export type Registry = promClient.Registry;
