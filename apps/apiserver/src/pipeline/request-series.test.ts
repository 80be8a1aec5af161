import { expect, test } from 'vitest';
import { parseRequestInfo } from '../request/request-info.ts';
import { RequestSeries, type MeasuredResource } from './request-series.ts';

const resources = new Map<string, MeasuredResource>([
  ['pods', { subresources: [] }],
  ['endpoints', { subresources: [], deprecation: 'v1 Endpoints is deprecated' }],
]);

function series() {
  const requests = new RequestSeries((_group, _version, plural) => resources.get(plural));
  const observe = (method: string, url: string, more: object = {}): void => {
    const [path = '', query] = url.split('?');
    const info = parseRequestInfo(method, path, new URLSearchParams(query))!;
    requests.observe({
      info,
      code: 200,
      isAllowed: true,
      durationMs: 1,
      sizeBytes: 0,
      waitedMs: 0,
      isApply: false,
      dryRun: '',
      ...more,
    });
  };
  const lines = (name: string): string[] =>
    [...requests.lines()]
      .join('')
      .split('\n')
      .filter((line) => line.startsWith(name));
  return { requests, observe, lines };
}

const pods = 'group="",version="v1",resource="pods",subresource=""';

test('the buckets of durations are cumulative, and a series is found again', () => {
  const { observe, lines } = series();
  for (const durationMs of [4, 150, 70_000]) observe('GET', '/api/v1/pods', { durationMs });
  const labels = `verb="LIST",${pods},scope="cluster",component="apiserver"`;
  expect(lines('apiserver_request_total')).toEqual([`apiserver_request_total{${labels},dry_run="",code="200"} 3`]);
  const name = 'apiserver_request_duration_seconds';
  for (const line of [
    `${name}_bucket{${labels},dry_run="",le="0.005"} 1`,
    `${name}_bucket{${labels},dry_run="",le="0.2"} 2`,
    `${name}_bucket{${labels},dry_run="",le="60"} 2`,
    `${name}_bucket{${labels},dry_run="",le="+Inf"} 3`,
    `${name}_sum{${labels},dry_run=""} 70.154`,
    `${name}_count{${labels},dry_run=""} 3`,
  ])
    expect(lines(name)).toContain(line);
});

test.each([
  ['/api/v1/pods', 1],
  ['/readyz', 1],
  ['/metrics', 0],
  ['/openapi/v2', 0],
])('a request for %s adds %d series to the service level indicator', (path, count) => {
  const { observe, lines } = series();
  observe('GET', path);
  expect(lines('apiserver_request_sli_duration_seconds_count')).toHaveLength(count);
});

test.each([
  ['GET', '/api/v1/namespaces/a/pods/b', 'GET', 'resource'],
  ['HEAD', '/api/v1/namespaces/a/pods/b', 'GET', 'resource'],
  ['GET', '/api/v1/namespaces/a/pods', 'LIST', 'namespace'],
  ['GET', '/api/v1/namespaces/a/pods?fieldSelector=metadata.name=b', 'LIST', 'namespace'],
  ['GET', '/api/v1/pods?watch=1', 'WATCH', 'cluster'],
  ['POST', '/api/v1/namespaces/a/pods', 'POST', 'resource'],
  ['PUT', '/api/v1/namespaces/a/pods/b', 'PUT', 'resource'],
  ['PATCH', '/api/v1/namespaces/a/pods/b', 'PATCH', 'resource'],
  ['DELETE', '/api/v1/namespaces/a/pods', 'DELETE', 'namespace'],
])('%s %s has upstream’s verb %s and scope %s', (method, path, verb, scope) => {
  const { observe, lines } = series();
  observe(method, path);
  expect(lines('apiserver_request_total')).toEqual([
    `apiserver_request_total{verb="${verb}",${pods},scope="${scope}",component="apiserver",dry_run="",code="200"} 1`,
  ]);
});

test('server-side apply and dry runs have labels of their own, and the service level indicator omits dry runs', () => {
  const { observe, lines } = series();
  observe('PATCH', '/api/v1/namespaces/a/pods/b', { isApply: true });
  observe('PATCH', '/api/v1/namespaces/a/pods/b', { isApply: true, dryRun: 'All' });
  expect(lines('apiserver_request_total').map((line) => /verb="\w+"|dry_run="\w*"/g[Symbol.match](line))).toEqual([
    ['verb="APPLY"', 'dry_run=""'],
    ['verb="APPLY"', 'dry_run="All"'],
  ]);
  expect(lines('apiserver_request_sli_duration_seconds_count')).toEqual([
    `apiserver_request_sli_duration_seconds_count{verb="APPLY",${pods},scope="resource",component="apiserver"} 1`,
  ]);
});

test('the service level indicator excludes the time of webhooks', () => {
  const { observe, lines } = series();
  observe('POST', '/api/v1/namespaces/a/pods', { durationMs: 3_100, waitedMs: 3_000 });
  const labels = `verb="POST",${pods},scope="resource",component="apiserver"`;
  expect(lines('apiserver_request_sli_duration_seconds_sum')).toEqual([
    `apiserver_request_sli_duration_seconds_sum{${labels}} 0.1`,
  ]);
  expect(lines('apiserver_request_duration_seconds_sum')).toEqual([
    `apiserver_request_duration_seconds_sum{${labels},dry_run=""} 3.1`,
  ]);
});

test('requests that were refused or have timed out are terminations', () => {
  const { requests, observe, lines } = series();
  observe('GET', '/api/v1/pods', { code: 504 });
  requests.terminated(parseRequestInfo('GET', '/api/v1/pods', undefined)!, 429);
  const labels = `verb="LIST",${pods},scope="cluster",component="apiserver"`;
  expect(lines('apiserver_request_terminations_total')).toEqual([
    `apiserver_request_terminations_total{${labels},code="504"} 1`,
    `apiserver_request_terminations_total{${labels},code="429"} 1`,
  ]);
});

test('labels never come from clients, but health checks are distinguished', () => {
  const { observe, lines } = series();
  for (const path of ['/apis/made.up/v1/a', '/apis/made.up/v1/b', '/anything', '/livez/ping']) observe('GET', path);
  const nowhere = 'verb="GET",group="",version="",resource=""';
  expect(lines('apiserver_request_total').sort()).toEqual([
    `apiserver_request_total{${nowhere},subresource="",scope="",component="apiserver",dry_run="",code="200"} 1`,
    `apiserver_request_total{${nowhere},subresource="/livez",scope="",component="",dry_run="",code="200"} 1`,
    `apiserver_request_total{${nowhere.replace('GET', 'LIST')},subresource="",scope="",component="apiserver",dry_run="",code="200"} 2`,
  ]);
});

test('requests for deprecated resources are reported', () => {
  const { observe, lines } = series();
  for (const resource of ['pods', 'endpoints']) observe('GET', `/api/v1/${resource}`);
  expect(lines('apiserver_requested_deprecated_apis')).toEqual([
    'apiserver_requested_deprecated_apis{group="",version="v1",resource="endpoints",subresource="",removed_release=""} 1',
  ]);
});
