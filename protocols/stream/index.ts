export {
  type CoordinatorMessage,
  type Restore,
  type StreamElement,
  type StreamRecord,
  Task,
  type TaskMessage,
  type Watermark,
} from './task.js'
export {
  type Checkpoint,
  CheckpointCoordinator,
  checkpointCoordinator,
  type CoordinatorEntry,
  type CoordinatorOptions,
} from './coordinator.js'
export { type AppendRecord, StreamSource, streamSource } from './source.js'
export { AlignedTask, type Neighbours } from './aligned-task.js'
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
export {
  type Result,
  type ResultsRequest,
  type ResultsTransaction,
  StreamResults,
  streamResults,
} from './results.js'
export {
  attemptsBeginAnew,
  checkpointsAreOfOneAttempt,
  commitsFollowCheckpoints,
  confirmedIsStored,
} from './checkpoint-invariants.js'
export { windowsFollowWatermarks } from './window-invariants.js'
export {
  countsAreCorrect,
  type EventTime,
  punctualRecordsCount,
  recordsGetResults,
  resultsAppearOnce,
  resultsKeepOrder,
  watermarksFollowRecords,
  windowsEnd,
} from './invariants.js'
export { recordDropped, streamSometimes } from './sometimes.js'
export { streamMutants } from './mutants.js'
