import {
  bool,
  bytes,
  i16,
  i32,
  i64,
  i8,
  list,
  nullableBytes,
  nullableList,
  nullableText,
  since,
  text,
} from './fields.js'
import { message, nameAndPartitions, results, throttle } from './message.js'

const transactionFields = { transactionalId: text, producerId: i64, producerEpoch: i16 }

/** The messages that write and read records. */
export const dataMessages = {
  Produce: message(
    0,
    [3, 9, 9],
    {
      transactionalId: nullableText,
      acks: i16,
      timeout: i32,
      topics: list({ name: text, partitions: list({ index: i32, records: nullableBytes }) }),
    },
    {
      topics: list({
        name: text,
        partitions: list({
          index: i32,
          error: i16,
          baseOffset: i64,
          appendTime: i64,
          logStart: since(5, i64),
          recordErrors: since(8, list({ index: i32, message: nullableText })),
          message: since(8, nullableText),
        }),
      }),
      throttle,
    },
  ),
  Fetch: message(
    1,
    [4, 12, 12],
    {
      replicaId: i32,
      maxWait: i32,
      minBytes: i32,
      maxBytes: i32,
      isolation: i8,
      sessionId: since(7, i32),
      sessionEpoch: since(7, i32),
      topics: list({
        name: text,
        partitions: list({
          index: i32,
          leaderEpoch: since(9, i32, -1),
          offset: i64,
          lastEpoch: since(12, i32),
          logStart: since(5, i64),
          maxBytes: i32,
        }),
      }),
      forgotten: since(7, nameAndPartitions),
      rack: since(11, text),
    },
    {
      throttle,
      error: since(7, i16),
      sessionId: since(7, i32),
      topics: list({
        name: text,
        partitions: list({
          index: i32,
          error: i16,
          highWatermark: i64,
          lastStable: i64,
          logStart: since(5, i64),
          aborted: nullableList({ producerId: i64, firstOffset: i64 }),
          readReplica: since(11, i32),
          records: bytes,
        }),
      }),
    },
  ),
  ListOffsets: message(
    2,
    [1, 7, 6],
    {
      replicaId: i32,
      isolation: since(2, i8),
      topics: list({
        name: text,
        partitions: list({ index: i32, leaderEpoch: since(4, i32, -1), timestamp: i64 }),
      }),
    },
    {
      throttle: since(2, throttle),
      topics: list({
        name: text,
        partitions: list({ index: i32, error: i16, timestamp: i64, offset: i64, leaderEpoch: since(4, i32) }),
      }),
    },
  ),
  DeleteRecords: message(
    21,
    [0, 2, 2],
    { topics: list({ name: text, partitions: list({ index: i32, offset: i64 }) }), timeout: i32 },
    { throttle, topics: list({ name: text, partitions: list({ index: i32, start: i64, error: i16 }) }) },
  ),
  InitProducerId: message(
    22,
    [0, 4, 2],
    {
      transactionalId: nullableText,
      timeout: i32,
      producerId: since(3, i64, -1),
      producerEpoch: since(3, i16, -1),
    },
    { throttle, error: i16, producerId: i64, producerEpoch: i16 },
  ),
  AddPartitionsToTxn: message(
    24,
    [0, 3, 3],
    { ...transactionFields, topics: nameAndPartitions },
    { throttle, topics: results },
  ),
  AddOffsetsToTxn: message(25, [0, 3, 3], { ...transactionFields, group: text }, { throttle, error: i16 }),
  EndTxn: message(26, [0, 3, 3], { ...transactionFields, commits: bool }, { throttle, error: i16 }),
  TxnOffsetCommit: message(
    28,
    [0, 3, 3],
    {
      transactionalId: text,
      group: text,
      producerId: i64,
      producerEpoch: i16,
      generation: since(3, i32, -1),
      member: since(3, text),
      instance: since(3, nullableText),
      topics: list({
        name: text,
        partitions: list({ index: i32, offset: i64, leaderEpoch: since(2, i32, -1), metadata: nullableText }),
      }),
    },
    { throttle, topics: results },
  ),
} as const
