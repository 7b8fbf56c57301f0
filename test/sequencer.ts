import { existsSync, readFileSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { root } from '../scripts/entries.mjs'

/** Files that run for long. If they began last, they would end on one core, with the other one idle. */
const SLOW =
  /\/(studio|verdicts|tutorials|leaks|incidents|races|races\/(reach|stacks|examples|background))\.test\.ts$/

const isAllLong = (file: string): boolean => /^\/\/ @module-tag long$/m.test(readFileSync(file, 'utf8'))

/** Returns whether a file names the tag, or imports a helper of tests that does. */
function mayHaveLongTests(file: string): boolean {
  const text = readFileSync(file, 'utf8')
  const imported = Array.from(text.matchAll(/ from '(\.[^']*)\.js'/g), ([, path]) =>
    resolve(dirname(file), `${path}.ts`),
  )
  return (
    /@module-tag long|'long'/.test(text) ||
    imported.some(
      (one) =>
        /^(?!src)(.*[\\/])?test[\\/]/.test(relative(root, one)) && existsSync(one) && mayHaveLongTests(one),
    )
  )
}

/** Begins with the slow files. Leaves out files without a test of the selected length, which vitest would load only to skip them. */
export class Sequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const filter = this.ctx.config.tagsFilter?.join()
    const isNeeded = ({ moduleId }: TestSpecification): boolean =>
      filter === 'long' ? mayHaveLongTests(moduleId) : filter !== 'not long' || !isAllLong(moduleId)
    const sorted = await super.sort(files.filter(isNeeded))
    const isSlow = ({ moduleId }: TestSpecification): boolean => SLOW.test(moduleId)
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))]
  }
}
