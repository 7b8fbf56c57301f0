export { type CoordinatorMessage, type Restore, type StreamElement, type TaskMessage } from './task.js'
export { CheckpointCoordinator, checkpointCoordinator, type CoordinatorOptions } from './coordinator.js'
export { type AppendRecord, StreamSource, streamSource } from './source.js'
export { type Neighbours } from './aligned-task.js'
export { type Counts, StreamCounter, streamCounter } from './counter.js'
export {
  StreamWindows,
  streamWindows,
  TimedSource,
  timedSource,
  type TimedSourceOptions,
  type WindowsOptions,
  type WindowsState,
} from './windows.js'
export { type PendingCommit, StreamSink, streamSink } from './sink.js'
export { streamResults } from './results.js'
export { resultsAppearOnce } from './invariants.js'
