/** Counts the results of health checks, for upstream's metrics at /metrics/slis. */
export class CheckResults {
  readonly #counts = new Map<string, { readonly labels: string; passed: number; failed: number; isPassing: boolean }>();

  /** Adds the result of a check. @param type the endpoint that ran the check, such as livez */
  add(name: string, type: string, isPassing: boolean): void {
    const labels = `name=${JSON.stringify(name)},type="${type}"`;
    const count = this.#counts.get(labels) ?? { labels, passed: 0, failed: 0, isPassing };
    if (isPassing) count.passed++;
    else count.failed++;
    count.isPassing = isPassing;
    this.#counts.set(labels, count);
  }

  /** Returns the metrics in the text format of Prometheus. */
  text(): string {
    const counts = [...this.#counts.values()];
    const current = counts.map(({ labels, isPassing }) => `kubernetes_healthcheck{${labels}} ${Number(isPassing)}`);
    const total = counts.flatMap(({ labels, passed, failed }) => [
      ...(passed > 0 ? [`kubernetes_healthchecks_total{${labels},status="success"} ${passed}`] : []),
      ...(failed > 0 ? [`kubernetes_healthchecks_total{${labels},status="error"} ${failed}`] : []),
    ]);
    const lines = [
      '# HELP kubernetes_healthcheck This metric records the result of a single healthcheck.',
      '# TYPE kubernetes_healthcheck gauge',
      ...current,
      '# HELP kubernetes_healthchecks_total This metric records the results of all healthcheck.',
      '# TYPE kubernetes_healthchecks_total counter',
      ...total,
    ];
    return `${lines.join('\n')}\n`;
  }
}
