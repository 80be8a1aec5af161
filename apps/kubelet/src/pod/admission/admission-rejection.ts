/** The reason why the kubelet rejects a pod on admission. Reason and message are upstream's. */
export interface AdmissionRejection {
  readonly reason: string;
  readonly message: string;
}
