import type { DataStatement, StatementReader } from 'seedbed/server'
import { describeCommand } from './describe.js'
import { type Document, isDocument } from './values.js'
import { commandIn } from './wire.js'

/** The size of a message header. */
const HEAD = 16

const READS = /^(find|aggregate|count|distinct)$/
const CHANGES = /^(update|delete|findandmodify|drop)$/
/** Commands whose collections are not their first value. */
const OF_SEVERAL = /^(bulkwrite|dropdatabase|renamecollection|mapreduce|applyops)$/

/** Reads the requests of one connection. It needs only the wire format, not the simulated server. */
export const readStatement: StatementReader = (bytes) => {
  if (bytes.length < HEAD) return undefined
  const size = Math.max(HEAD, Buffer.from(bytes.slice(0, 4), 'latin1').readInt32LE())
  if (bytes.length < size) return undefined
  const command = commandIn(Buffer.from(bytes.slice(0, size), 'latin1'))
  const access = command && accessOf(command)
  return access === undefined ? { size } : { size, statement: { text: describeCommand(command!), ...access } }
}

/** Returns undefined for commands about the server, indexes and cursors. `getMore` continues a result that was already read. */
function accessOf(command: Document): Omit<DataStatement, 'text'> | undefined {
  const [[given, target] = ['', '']] = Object.entries(command)
  const name = given.toLowerCase()
  if (name === 'committransaction') return { reads: [], writes: [], commits: true }
  if (name === 'aborttransaction') return { reads: [], writes: [] }
  if (OF_SEVERAL.test(name)) return { reads: ['*'], writes: ['*'] }
  const own = typeof target === 'string' ? [target] : []
  if (name === 'insert') return { reads: [], writes: own }
  if (CHANGES.test(name)) return { reads: own, writes: own }
  if (!READS.test(name)) return undefined
  const stages = stagesIn(command.pipeline)
  if (stages.some(([stage]) => stage === '$changeStream')) return undefined
  const named = (pattern: RegExp): string[] =>
    stages.flatMap(([stage, options]) => (pattern.test(stage) ? collectionIn(options) : []))
  const reads = [...own, ...named(/^\$(lookup|graphLookup|unionWith|merge)$/)]
  return { reads: [...new Set(reads)], writes: named(/^\$(out|merge)$/) }
}

/** Returns the stages of a pipeline, with those of the pipelines in it. */
function stagesIn(pipeline: unknown): [string, unknown][] {
  if (!Array.isArray(pipeline)) return []
  return pipeline.filter(isDocument).flatMap((one) =>
    Object.entries(one).flatMap(([stage, options]): [string, unknown][] => {
      const inner = !isDocument(options)
        ? []
        : stage === '$facet'
          ? Object.values(options)
          : [options.pipeline]
      return [[stage, options], ...inner.flatMap(stagesIn)]
    }),
  )
}

function collectionIn(options: unknown): string[] {
  if (typeof options === 'string') return [options]
  return isDocument(options) ? collectionIn(options.from ?? options.into ?? options.coll) : []
}
