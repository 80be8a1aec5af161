type MeasuredPoint =
  | 'PreEnqueue'
  | 'PreFilter'
  | 'Filter'
  | 'PostFilter'
  | 'PreScore'
  | 'Score'
  | 'Reserve'
  | 'Unreserve'
  | 'Permit'
  | 'PreBind'
  | 'Bind'
  | 'PostBind';

type PointStatus = 'Success' | 'Error' | 'Unschedulable' | 'UnschedulableAndUnresolvable';

/** Measures extension points that run one after another. */
export interface Stopwatch {
  /** Records the time since the last call, or since the start, as the duration of an extension point. */
  lap(point: MeasuredPoint, status: PointStatus): void;
}
