import type { CertificateSigningRequest, CertificateSigningRequestCondition } from '@wherry/api';
import { fieldInvalid, setOwn } from '@wherry/apimachinery';
import { formatMetaTime } from '../object-meta.ts';
import type { Strategy } from '../strategy.ts';

type Request = CertificateSigningRequest;

/**
 * The server sets the user of a new request. Later only the conditions and the certificate can change, each through its
 * own subresource.
 */
export const certificateSigningRequestStrategy: Strategy = {
  hasStatus: true,
  allowsUnconditionalUpdate: true,
  prepareForCreate(object, _now, user) {
    const { spec } = object as Request;
    spec.username = user.name;
    spec.uid = user.uid;
    spec.groups = [...user.groups];
    delete spec.extra;
    const extra = Object.entries(user.extra ?? {});
    if (extra.length === 0) return;
    spec.extra = {};
    for (const [key, values] of extra) setOwn(spec.extra, key, [...values]);
  },
  async checkNew(object) {
    const { request } = (object as Request).spec;
    // The X.509 library takes 30 MB, so it is loaded only here.
    const { certificateRequestError } = await import('@wherry/pki/certificate-request');
    const why = await certificateRequestError(Buffer.from(request, 'base64').toString('latin1'));
    return why === undefined ? [] : [fieldInvalid('spec.request', request, why)];
  },
  prepareForUpdate(object, old) {
    (object as Request).spec = (old as Request).spec;
  },
  /**
   * Restores the conditions Approved and Denied, because signers send them back with the status but cannot change them.
   */
  prepareForStatusUpdate(object, old, now) {
    const next = object as Request;
    const before = old as Request;
    for (const type of ['Approved', 'Denied']) keepConditions(next, before, type);
    fillTimes(next, before, now);
  },
  subresources: {
    approval: {
      prepare(object, old, now) {
        const next = object as Request;
        const before = old as Request;
        fillTimes(next, before, now);
        next.spec = before.spec;
        next.status = { ...before.status, conditions: next.status?.conditions };
      },
      validate: (object, old, rules) => rules.validateApproval(object as Request, old as Request),
    },
  },
};

function keepConditions(next: Request, before: Request, type: string): void {
  const kept = (before.status?.conditions ?? []).filter((condition) => condition.type === type);
  const list = next.status?.conditions ?? [];
  if (list.filter((condition) => condition.type === type).length !== kept.length) return;
  for (const [index, condition] of list.entries()) if (condition.type === type) list[index] = { ...kept.shift()! };
}

function fillTimes(next: Request, before: Request, now: Date): void {
  const idOf = ({ type, status }: CertificateSigningRequestCondition): string => JSON.stringify([type, status]);
  const oldConditions = Map.groupBy(before.status?.conditions ?? [], idOf);
  for (const condition of next.status?.conditions ?? []) {
    condition.lastUpdateTime ??= formatMetaTime(now);
    condition.lastTransitionTime ??= oldConditions.get(idOf(condition))?.[0]?.lastTransitionTime ?? formatMetaTime(now);
  }
}
