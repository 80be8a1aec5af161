export interface HealthResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}
