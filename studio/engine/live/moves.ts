/** The actions of a viewer. Each is one call of a story, so a play can be written as a test. */
import type { Sim } from 'seedbed'
import * as v from 'valibot'

const count = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(1_000_000))

const move = v.variant('kind', [
  v.object({ kind: v.literal('step'), count }),
  v.object({ kind: v.literal('advance'), ms: v.pipe(v.number(), v.minValue(0), v.maxValue(3_600_000)) }),
  // `nth` counts the messages under way with the same ends and type.
  v.object({
    kind: v.picklist(['deliver', 'lose']),
    from: v.string(),
    to: v.string(),
    type: v.string(),
    nth: count,
  }),
  v.object({ kind: v.literal('expire'), node: v.string(), timer: v.string() }),
  v.object({ kind: v.literal('request'), node: v.string(), input: v.optional(v.unknown()) }),
  v.object({ kind: v.picklist(['crash', 'restart']), node: v.string() }),
  v.object({ kind: v.literal('partition'), groups: v.array(v.array(v.string())) }),
  v.object({ kind: v.literal('heal') }),
])

export type Move = v.InferOutput<typeof move>

/** The longest time without any event that a viewer can step over, ms. */
export const PATIENCE = { within: 3_600_000 }

/** Checks the moves of a link. @throws Error */
export function checkedMoves(moves: unknown): Move[] {
  const result = v.safeParse(v.array(move), moves)
  if (result.success) return result.output
  throw new Error(`moves.${v.getDotPath(result.issues[0])}: ${result.issues[0].message}`)
}

/** Makes a move. It does nothing if changed code lacks its message or timer. */
export async function make(move: Move, sim: Sim): Promise<unknown> {
  switch (move.kind) {
    case 'step':
      return sim.step(move.count, PATIENCE)
    case 'advance':
      return sim.advance(move.ms)
    case 'expire':
      return sim.expire(move.node, move.timer)
    case 'deliver':
    case 'lose': {
      const { from, to, type, nth } = move
      const message = sim
        .messages({ from, to })
        .filter((one) => one.type === type)
        .at(nth)
      return message && sim[move.kind](message)
    }
    case 'request':
      sim.request(move.node, move.input)
      break
    case 'partition':
      sim.partition(...move.groups)
      break
    case 'heal':
      sim.heal()
      break
    default:
      sim[move.kind](move.node)
  }
  return sim.step(0)
}

/** Returns a value as code. JSON keeps any text a text. */
export const literal = (value: unknown): string => JSON.stringify(value) ?? 'undefined'

/** Returns a move as code. `take` is a function of the test. */
export function codeOf(move: Move): string {
  switch (move.kind) {
    case 'step':
      return `await sim.step(${move.count}, { within: ${PATIENCE.within} })`
    case 'advance':
      return `await sim.advance(${move.ms})`
    case 'expire':
      return `await sim.expire(${literal(move.node)}, ${literal(move.timer)})`
    case 'deliver':
    case 'lose':
      return `await take(${[move.kind, move.type, move.from, move.to, ...(move.nth > 0 ? [move.nth] : [])].map(literal).join(', ')})`
    case 'request':
      return `sim.request(${literal(move.node)}, ${literal(move.input)})\n  await sim.step(0)`
    case 'partition':
      return `sim.partition(${move.groups.map(literal).join(', ')})`
    case 'heal':
      return 'sim.heal()'
    default:
      return `sim.${move.kind}(${literal(move.node)})\n  await sim.step(0)`
  }
}
