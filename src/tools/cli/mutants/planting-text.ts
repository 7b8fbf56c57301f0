/** The text that `mutants --plant` prints. */
import { truncate } from '../../../engine/input/short-text.js'
import { formatCount } from '../../../engine/input/format-count.js'
import { type MutationKind, MUTATION_KINDS } from '../../campaign/plant/kinds.js'
import { formatLineRange, formatUnreachedLines } from '../../campaign/plant/lines-text.js'
import type { PlantedMistake, Planting } from '../../campaign/plant/plant.js'
import { measureWidth } from '../../report/text/width.js'
import { colour } from '../output/print.js'
import { formatTable, wrapWords } from '../output/table.js'

const COLUMNS = 100

/** Formats the mutation report. The surviving mutations come last, directly above the totals. */
export function formatMutationReport(planting: Planting, name: string, seeds: number): string[] {
  const { caught, survivors, unchanged, unreached, skipped } = planting
  const sections = [
    formatCatchesTable(planting),
    formatMutationTable(['changed no run', 'mistake'], unchanged),
    unreached.length > 0 ? formatUnreachedLines(unreached).map((line) => `  ${line}`) : [],
    formatMutationTable(['survived', 'mistake', 'changed runs'], survivors),
  ]
  const all = caught.length + survivors.length + unchanged.length
  const tried = `${colour.bold(name)} · ${formatCount(all, 'mistake')}, each with up to ${formatCount(seeds, 'seed')}`
  const sums = `${caught.length} caught, ${survivors.length} survived, ${unchanged.length} changed no run`
  const line = `${tried} · ${sums}`
  return [
    ...sections.flatMap((lines) => (lines.length > 0 ? [...lines, ''] : [])),
    ...(measureWidth(line) <= COLUMNS ? [line] : [tried, sums]),
    ...(skipped > 0 ? [`interrupted: ${skipped} more were not tried`] : []),
    ...formatAdvice(planting).flatMap((advice) => wrapWords(advice.split(' '), COLUMNS)),
  ]
}

/** Formats a table of how many mutations each check, or other kind of failure, has caught. */
function formatCatchesTable({ checks, caught }: Planting): string[] {
  const catches = new Map(checks.map(({ name }) => [name, 0]))
  for (const { caughtBy } of caught) catches.set(caughtBy!, (catches.get(caughtBy!) ?? 0) + 1)
  const rows = [...catches]
    .sort((a, b) => b[1] - a[1])
    .map(([name, count]) => [truncate(name, 70), count, count === 0 ? 'caught nothing' : ''])
  return rows.length > 0 ? [formatTable(['caught by', 'mistakes', ''], rows)] : []
}

function formatAdvice({ checks, survivors, skipped }: Planting): string[] {
  // Do not warn about `recovers`: most scenarios get it by default, so the user has nothing to fix.
  const idle = checks.filter(({ name, caught }) => caught === 0 && name !== 'recovers')
  if (idle.length === 0 || skipped > 0)
    return survivors.length > 0
      ? ['A survivor may be harmless. If it is not, add a check, a kind of request, a fault or more seeds.']
      : []
  const names = idle.map(({ name }) => `"${name}"`).join(', ')
  return [
    `${names} caught nothing, and may be unable to fail. Try ${idle.length === 1 ? 'it' : 'each'} on code that you break by hand.`,
    'A correct check also catches nothing if another fails first, or if a request or a fault is missing.',
  ]
}

/** Formats a table of mutations, those most likely to break a guarantee first. Changed constants are only counted. */
function formatMutationTable(head: readonly string[], mistakes: readonly PlantedMistake[]): string[] {
  if (mistakes.length === 0) return []
  const listed = mistakes
    .filter(({ kind }) => kind !== 'constant')
    .sort((a, b) => MUTATION_KINDS.indexOf(a.kind) - MUTATION_KINDS.indexOf(b.kind))
  const places = listed.map((one) => formatLineRange(one).replace(/^.+.(.{35})$/, '…$1'))
  const others = [Math.max(head[0].length, ...places.map(measureWidth)), ...head.slice(2).map(measureWidth)]
  const width = others.reduce((left, column) => left - column - 2, COLUMNS - 2)
  const rows = listed.map((one, i) => [places[i], formatMutation(one, width), one.changedRuns])
  const folded = mistakes.length - listed.length
  const constants = `${formatCount(folded, 'small change')} of a constant, which --json lists`
  if (listed.length === 0) return [`  ${head[0]}: ${constants}`]
  const cells = rows.map((row) => row.slice(0, head.length))
  return [formatTable(head, cells), ...(folded > 0 ? [`  and ${constants}`] : [])]
}

const MUTATION_LABELS: Partial<Record<MutationKind, string>> = {
  once: 'without once',
  durable: 'not kept on the disk',
  quorum: 'quorum one too small',
}

/** Formats a mutation as `before → after`. Long code takes two lines, which both start near the first difference. */
function formatMutation({ kind, before, after }: PlantedMistake, width: number): string {
  const label = MUTATION_LABELS[kind]
  if (label !== undefined) return truncate(`${label}: ${after.replace(/ \/\*[^*]*\*\/$/, '')}`, width)
  if (after === '' || kind === 'flush') return truncate(`without ${before}`, width)
  if (before.length + after.length + 3 <= width) return `${before} → ${after}`
  const same = [...before].findIndex((letter, i) => letter !== after[i])
  const skipped = same > width - 20 ? same - 20 : 0
  const part = (code: string): string =>
    truncate(`${skipped > 0 ? '…' : ''}${code.slice(skipped)}`, width - 2)
  return `${part(before)}\n→ ${part(after)}`
}
