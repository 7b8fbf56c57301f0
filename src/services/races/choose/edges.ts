/** Leads a service to the limits of its data: the last piece in stock, the last free place, the last administrator. */
import { meet } from '../judge/schedules.js'
import type { HttpRequest } from '../../requests/index.js'
import { type Change, changesBetween } from '../trials/changes.js'
import { isSuccess } from '../trials/http.js'
import { isWriter, type Visit, type Walk, writesOf } from '../walk.js'
import { alternativesOf, numbered, partsOf, storedTexts, withPart } from './altered.js'
import type { Group } from './groups.js'
import { type Renewal, renewalsOf } from './renewed.js'

/** The largest number of repetitions: in general, and if a number in the data is seen to fall towards zero. */
const MOST = 26
const MAX_TO_ZERO = 250
/** A quantity is raised by up to this power of two. */
const LARGEST_POWER = 20
/** The largest numbers of quantities in one request that are raised, and of its ids that are replaced. */
const QUANTITIES = 3
const IDS = 2

/** Returns whether a request reads a table that it also writes. Only then can earlier requests of its kind get it refused. */
export const checksWhatItWrites = (visit: Visit): boolean =>
  visit.statements.length > 1 && visit.statements.some(({ reads }) => meet(reads, writesOf(visit)))

/** Returns whether the data has caused a refusal, and not the form of the request or a limit in memory. */
const isRefusedBy = ({ answer, statements }: Visit, tables: readonly string[]): boolean =>
  answer.status >= 400 && statements.some(({ reads }) => meet(reads, tables))

/** Requests of one kind, which are sent one after the other. */
interface Series {
  readonly length: number
  readonly make: Renewal
  /** Whether a refusal may concern only its own request, so that later ones are still tried. */
  readonly goesOn?: boolean
}

const seriesOf = (requests: readonly HttpRequest[], goesOn = false): Series => ({
  length: requests.length,
  make: (_branch, n) => Promise.resolve(requests[n]),
  goesOn,
})

/** Repeats a write until it is refused: as it is, with new texts, for other rows, or for new ones. Returns the last success with the first refusal. */
export async function edgeOf(walk: Walk, visit: Visit): Promise<Group | undefined> {
  const { request } = visit
  const same = await tried(walk, visit, repeated(visit, request))
  if (same.successes.length > 1 && same.refused !== undefined) return groupAt(walk, visit, same)
  // A write that changes the data again and again has no limit that other values could reach.
  if (same.refused === undefined && !same.isIdempotent) return undefined
  const ofOtherRows = alternativesOf(visit)
    .filter(({ isState }) => !isState)
    .slice(0, IDS)
    .map(({ place, values }) => values.slice(0, MOST).map((id) => withPart(request, place, id)))
  const ofNewRows = accumulates(visit) ? renewalsOf(walk, visit) : []
  for (const series of [
    ...withNewTexts(visit),
    ...ofOtherRows.map((others) => seriesOf([request, ...others], true)),
    ...ofNewRows.map((make) => ({ length: repeated(visit, request).length, make })),
  ]) {
    const group = await groupAt(walk, visit, await tried(walk, visit, series))
    if (group !== undefined) return group
  }
  return undefined
}

/** Returns whether a request adds a row or changes a number in a table that it has read. To create and remove new rows leads to no limit. */
const accumulates = ({ outcome, statements }: Visit): boolean =>
  outcome.changes
    .filter((change) => change.change !== 'removed' && isLasting(change))
    .some(({ table }) => statements.some(({ reads }) => meet(reads, [table])))

/** Returns the places of the numbers in a request that may be quantities. */
export function quantitiesOf({ request, outcome }: Visit): string[] {
  const changes = outcome.changes.filter(({ change }) => change !== 'removed')
  const amounts = new Set(changes.flatMap((change) => deltasOf(change).map(({ by }) => Math.abs(by))))
  const stored = JSON.stringify(changes.map(({ row }) => Object.values(row).slice(1)))
  const numbers = [...partsOf(request)].filter(
    (part): part is [string, number] => typeof part[1] === 'number' && part[1] > 0 && part[1] < 1e6,
  )
  // A number by which a row changes is the most likely one. Others count if they are stored, or may be multiplied by a price.
  return numbers
    .filter(([, value]) => amounts.size > 0 || stored.includes(String(value)))
    .sort(([, a], [, b]) => Number(amounts.has(b)) - Number(amounts.has(a)))
    .slice(0, QUANTITIES)
    .map(([place]) => place)
}

/** Doubles a quantity as often as the service accepts it, and then repeats that request until it is refused. */
export async function edgeOfQuantity(walk: Walk, visit: Visit, place: string): Promise<Group | undefined> {
  const value = partsOf(visit.request).get(place) as number
  const raised = (power: number): HttpRequest => withPart(visit.request, place, value * 2 ** power)
  const isAccepted = async (power: number): Promise<boolean> =>
    isSuccess(await (await walk.before(visit)).repeat(visit, raised(power)))
  if (await isAccepted(LARGEST_POWER)) return undefined
  let accepted = 0
  let refused = LARGEST_POWER
  while (refused - accepted > 1) {
    const power = accepted === 0 ? 1 : (accepted + refused) >> 1
    if (await isAccepted(power)) accepted = power
    else refused = power
  }
  return accepted === 0
    ? undefined
    : groupAt(walk, visit, await tried(walk, visit, repeated(visit, raised(accepted))))
}

/** Returns the numbers in a row that have changed, each with its difference. */
function deltasOf({ row, before }: Change): { readonly value: number; readonly by: number }[] {
  return Object.keys(before ?? {}).flatMap((column) => {
    const [from, value] = [before![column], row[column]].map((one) => (one === null ? NaN : Number(one)))
    return Number.isFinite(value - from) && value !== from ? [{ value, by: value - from }] : []
  })
}

function repeated({ outcome }: Visit, request: HttpRequest): Series {
  const toZero = outcome.changes.flatMap(deltasOf).map(({ value, by }) => Math.ceil(value / -by) + 2)
  const length = Math.max(MOST, ...toZero.filter((count) => count <= MAX_TO_ZERO))
  return seriesOf(Array.from({ length }, () => request))
}

/** Returns requests that add rows with other texts. */
function withNewTexts(visit: Visit): Series[] {
  const texts = storedTexts(visit)
  // One of several texts may allow only a few values, such as a role.
  const choices = [...(texts.length > 1 ? [texts] : []), ...texts.slice(0, 2).map((one) => [one])]
  return choices.map((own) =>
    seriesOf(Array.from({ length: MOST }, (_, n) => numbered(visit.request, own, n))),
  )
}

/** The result of a series. */
interface Tried {
  readonly series: Series
  /** The positions of the requests that have succeeded, up to `refused`. */
  readonly successes: readonly number[]
  /** The position of the last refusal that directly follows a success. */
  readonly refused?: number
  /** Whether the same request has succeeded again without any change of the data. */
  readonly isIdempotent?: boolean
}

async function tried(walk: Walk, visit: Visit, series: Series): Promise<Tried> {
  const branch = await walk.before(visit)
  const successes: number[] = []
  let edge: Tried | undefined
  for (let n = 0; n < series.length && (edge === undefined || series.goesOn); n++) {
    const request = await series.make(branch, n)
    if (request === undefined) break
    const before = n === 1 && request === branch.visits.at(-1)!.request ? await branch.tables() : undefined
    if (isSuccess(await branch.repeat(visit, request))) successes.push(n)
    else if (edge?.successes.length !== successes.length)
      edge = { series, successes: [...successes], refused: n }
    if (
      before !== undefined &&
      edge === undefined &&
      !changesBetween(before, await branch.tables()).some(isLasting)
    )
      return { series, successes, isIdempotent: true }
  }
  return edge ?? { series, successes }
}

/** Returns whether a change brings the data nearer to a limit. A new time stamp does not. */
const isLasting = (change: Change): boolean => change.change !== 'changed' || deltasOf(change).length > 0

/** Sends the successes of a series again, and returns the last one with the refusal. */
async function groupAt(
  walk: Walk,
  visit: Visit,
  { series, successes, refused }: Tried,
): Promise<Group | undefined> {
  if (refused === undefined || successes.length === 0) return undefined
  const branch = await walk.before(visit)
  for (const n of successes.slice(0, -1)) {
    const earlier = await series.make(branch, n)
    if (earlier !== undefined) await branch.repeat(visit, earlier)
  }
  const request = await series.make(branch, successes.at(-1)!)
  const other = await series.make(branch, refused)
  if (request === undefined || other === undefined) return undefined
  const last = await branch.visit(request)
  const next = await branch.visit(other)
  if (!isWriter(last) || !isRefusedBy(next, writesOf(last))) return undefined
  // A request that is also refused without the last success has not met the limit.
  const isAtLimit = other === request || isSuccess(await (await branch.before(last)).repeat(visit, other))
  return isAtLimit ? { walk: branch, visit: last, other, partner: next } : undefined
}
