export { LogView } from './log-view.ts';
export { WorkloadLogs } from './workload-logs.ts';
