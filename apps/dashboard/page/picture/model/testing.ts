import type { TraceConnection, TraceEvent, TraceRequest } from '@wherry/client/trace';

/** 2026-11-04T10:00:00Z */
export const start = Date.parse('2026-11-04T10:00:00Z');

/** @param ms milliseconds after the start */
export function timeAt(ms: number): string {
  return new Date(start + ms).toISOString().replace('Z', '000Z');
}

export function request(ms: number, fields: Partial<TraceRequest>): TraceRequest {
  const time = timeAt(ms);
  return { type: 'REQUEST', time, endTime: time, user: 'admin', userAgent: 'kubectl/v1.36', verb: 'create', ...fields };
}

export function event(ms: number, fields: Partial<TraceEvent>): TraceEvent {
  const sender = { user: 'system:kube-controller-manager', userAgent: 'kube-controller-manager' };
  return { type: 'EVENT', time: timeAt(ms), ...sender, event: 'ADDED', kind: 'Pod', name: 'web', ...fields };
}

export function connection(ms: number, fields: Partial<TraceConnection> = {}): TraceConnection {
  const pod = (name: string) => ({ namespace: 'shop', name, node: 'node-0' });
  const target = { to: pod('web-0'), service: 'shop/web', address: '10.96.0.9', port: 80 };
  return { type: 'CONNECTION', time: timeAt(ms), from: pod('client'), ...target, outcome: 'connected', ...fields };
}
