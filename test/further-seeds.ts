import { onTestFinished } from 'vitest'
import { MORE_SEEDS } from '../src/runs/search/more-seeds.js'

/** Gives the campaigns of the current test 20 further seeds in place of up to 1,000. Use it where no seed can close a gap. */
export function limitFurtherSeeds(): void {
  const usual = { ...MORE_SEEDS }
  Object.assign(MORE_SEEDS, { least: 20, most: 20 })
  onTestFinished(() => void Object.assign(MORE_SEEDS, usual))
}
