/** Finds out whether the state that a check reads ever changes, and lists the values for a warning. */
import type { ObservedRead } from '../../../../checks/check/altered/read-interceptor.js'
import { type PropertyPath, getCollectionSize } from '../../../../checks/check/altered/property-path.js'
import { formatValue } from '../../../../engine/input/index.js'

/** The values that a field had when a check first read it on one node. Later reads are compared with them to detect a change. */
interface FirstReadValues {
  readonly event: number
  readonly values: Set<unknown>
}

export class StateChangeDetector {
  hasChanged = false
  hasReadState = false
  private event = 0
  private readonly firsts = new Map<PropertyPath, Map<string | undefined, FirstReadValues>>()

  nextEvent(): void {
    this.event++
  }

  /**
   * Records a value that the check has read, and notes whether it differs from the first value of that field.
   *
   * @param isLate - whether a server has handled an event after starting. Reading a new field then counts as a change too
   */
  read({ path, value, node }: ObservedRead, isLate: boolean): void {
    if (this.hasChanged) return
    // Reading any message, note or operation counts as a change.
    if (!path.isState)
      return void (this.hasChanged =
        /^an? (message|note|operation)$/.test(path.parent?.what ?? '') && path.key !== 'node')
    this.hasReadState = true
    const isObject = typeof value === 'object' && value !== null
    const mark = isObject ? `${getCollectionSize(value) ?? Object.keys(value).length} parts` : value
    const ofPath = this.firsts.get(path) ?? new Map<string | undefined, FirstReadValues>()
    if (isLate && !ofPath.has(node)) return void (this.hasChanged = true)
    const first = ofPath.get(node) ?? { event: this.event, values: new Set() }
    this.firsts.set(path, ofPath.set(node, first))
    if (first.event === this.event) first.values.add(mark)
    else this.hasChanged = !first.values.has(mark)
  }
}

const MAX_SHOWN_FIELDS = 4

/** Summarises what a check read, such as `sales: up to 4 items; sales[].seat: 1, 2, 3`. Fields that never existed come first. */
export function describeReads(paths: readonly PropertyPath[]): string {
  const isData = (path: PropertyPath): boolean =>
    path.isState || path.parent?.what === undefined || !/node|run|moment/.test(path.parent.what)
  const isAbsent = ({ values, sample }: PropertyPath): boolean =>
    sample === undefined && [...values].every((value) => value === undefined)
  const telling = paths.filter(
    (path) => path.parent !== undefined && isData(path) && !path.key.startsWith('Symbol'),
  )
  const texts = [...telling.filter(isAbsent), ...telling.filter((path) => !isAbsent(path))].flatMap(
    ({ text, values, longest, sample, fields, parent }) => {
      if (longest !== undefined)
        return `${text}: ${longest === 0 ? 'empty' : `up to ${longest} ${longest === 1 ? 'item' : 'items'}`}`
      if (sample !== undefined)
        return fields.size === 0 && parent?.what === undefined ? `${text}: an object` : []
      const some = [...values]
        .slice(0, 3)
        .map((value) => (value === undefined ? 'undefined' : formatValue(value).slice(0, 20)))
      return some.length === 0 ? [] : `${text}: ${some.join(', ')}${values.size > 3 ? ' …' : ''}`
    },
  )
  return texts.slice(0, MAX_SHOWN_FIELDS).join('; ') + (texts.length > MAX_SHOWN_FIELDS ? '; …' : '')
}
