import type { LabFiles, LabItem } from '../../../src/tools/lab/page-data.js'
import type { Grade } from '../../engine/requests.js'
import { Engine, Stopped } from '../engine.js'
import { keyOf, store } from './stored.js'

/** The time after which a property is lost, ms. Only loops within built-in functions need it: the steps of a solution are counted. */
const PATIENCE = 60_000

/** The score sheet of a lab. It judges one property after another, in a thread of its own. */
export class Grader {
  readonly grades = new Map<string, Grade>()
  /** The solution that was graded last. */
  files: LabFiles | undefined
  /** The property that is being judged. */
  current: string | undefined
  error = ''
  readonly properties: LabItem['stages'][number]['properties']
  private readonly engine = new Engine(() => undefined)

  constructor(
    private readonly item: LabItem,
    private readonly onChange: () => void,
  ) {
    this.properties = item.stages.flatMap((stage) => stage.properties)
  }

  get score(): string {
    const sum = (all: Grader['properties']): number => all.reduce((total, { points }) => total + points, 0)
    const passed = this.properties.filter(({ name }) => this.grades.get(name)?.verdict === 'pass')
    return `${sum(passed)} of ${sum(this.properties)} points`
  }

  async grade(text: string): Promise<void> {
    const { files, solution } = this.item.files
    const lab = (this.files = {
      ...this.item.files,
      files: files.with(solution, { ...files[solution], text }),
    })
    this.grades.clear()
    this.error = ''
    try {
      await this.within('loading', this.engine.ask({ kind: 'load', lab }))
      for (const { name: property } of this.properties) {
        const grade = this.within(property, this.engine.ask({ kind: 'grade', lab, property }))
        this.grades.set(property, await grade.catch(lostBy))
      }
      store(keyOf('progress', this.item), this.score)
    } catch (error) {
      this.error = error instanceof Stopped ? 'stopped' : (error as Error).message
    }
    this.current = undefined
    this.onChange()
  }

  stop(): void {
    this.engine.stop()
  }

  private within<T>(current: string, answer: Promise<T>): Promise<T> {
    this.current = current
    this.onChange()
    const late = new TooSlow(`the solution needs more than ${PATIENCE / 1000} s`)
    const timer = setTimeout(() => this.engine.stop(late), PATIENCE)
    return answer.finally(() => clearTimeout(timer))
  }
}

class TooSlow extends Error {}

function lostBy(error: Error): Grade {
  if (error instanceof TooSlow) return { verdict: 'fail', message: error.message }
  throw error
}
