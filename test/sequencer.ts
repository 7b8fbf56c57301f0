import { posix } from 'node:path'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { findLane, isShort, LANES } from '../scripts/lanes.mjs'

export const pathOf = ({ moduleId, project }: Pick<TestSpecification, 'moduleId' | 'project'>): string =>
  posix.relative(project.config.root, moduleId)

/** Returns whether a mode of vitest runs a file. The mode is a lane, or `short` for `npm test`. Other modes run all files. */
export function isSelected(mode: string, file: string): boolean {
  if (mode === 'short') return isShort(file)
  return !LANES.includes(mode) || findLane(file) === mode
}

/** Leaves out the files that the mode does not select. */
export class Sequencer extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return super.sort(files.filter((file) => isSelected(this.ctx.vite.config.mode, pathOf(file))))
  }
}
