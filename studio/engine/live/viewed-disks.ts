import type { SimulatedDisk } from '../../../src/engine/storage/index.js'
import { selectDurableValues } from '../../../src/tools/report/views/scene.js'
import type { Card } from './film.js'

type Viewed = Pick<Card, 'values' | 'onDisk'>
type Files = ReturnType<SimulatedDisk['contents']>

/** Records are frozen, so equal ones are the same objects. */
const areSameFiles = (a: Files, b: Files): boolean =>
  [...a.keys(), ...b.keys()].every((file) => {
    const [first, second] = [a, b].map((files) => files.get(file) ?? [])
    return first.length === second.length && first.every((record, i) => Object.is(record, second[i]))
  })

/** The number of contents that are remembered for each disk. */
const MOST = 8

/** Remembers which view went with which contents of a disk. A crash loses unflushed writes, so the last view may show too much. */
export class ViewedDisks {
  private readonly past = new Map<string, { readonly files: Files; readonly view: Viewed }[]>()

  add(node: string, disk: SimulatedDisk, view: Viewed): void {
    const files = disk.contents()
    const others = (this.past.get(node) ?? []).filter((one) => !areSameFiles(one.files, files))
    this.past.set(node, [...others, { files, view }].slice(-MOST))
  }

  /** Returns what a crashed node still has; undefined if no view has shown these contents. */
  keptBy(node: string, disk: SimulatedDisk): Viewed | undefined {
    const files = disk.contents()
    const view = this.past.get(node)?.find((one) => areSameFiles(one.files, files))?.view
    return view && { ...view, values: selectDurableValues(view.values, view.onDisk) }
  }
}
