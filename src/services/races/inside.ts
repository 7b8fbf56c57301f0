/** Lets sources of requests look into a service, and change its data. */
import { missingFields } from '../../hosting/node/missing-fields.js'
import type { Conduct } from '../../hosting/node/code-observer.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { DataRow, DataTables } from '../../hosting/server/index.js'
import type { DataColumn, DataEdit } from '../../hosting/server/server-data.js'
import { codeAmong, filesIn, type HttpRequest, type Inside, type Session } from '../requests/index.js'
import { editOf } from './trials/edits.js'
import { isSuccess } from './trials/http.js'
import type { Service, Snapshot } from './trials/service.js'
import type { Outcome } from './trials/trial.js'

/** The parts of a walk that this file uses. */
interface Walk extends Pick<Session, 'send' | 'attempt'> {
  readonly visits: readonly (Conduct & {
    readonly base: Snapshot
    readonly outcome: Outcome
    readonly isUndone?: boolean
  })[]
}

export class InsideOfWalk implements Inside {
  private texts: readonly string[] | undefined
  private schema: Record<string, readonly DataColumn[]> | undefined

  /** @param folder - the folder with the code of the service */
  constructor(
    private readonly walk: Walk,
    private readonly service: Service,
    private readonly folder: string | undefined,
  ) {}

  get last(): Inside['last'] {
    const { outcome, isUndone = false, branches, error, variables } = this.walk.visits.at(-1) ?? {}
    const { steps: statements = [], changes = [] } = outcome ?? {}
    return { isUndone, branches, error, variables, statements, changes }
  }

  get seeded(): DataTables {
    return this.walk.visits[0]?.base.tables ?? {}
  }

  get variables(): readonly string[] {
    return this.service.variables
  }

  get stated(): Inside['stated'] {
    return this.service.stated
  }

  /** Returns the unset variables without a default that the code has read in a request with an error, or that this error or its line names. */
  unsetFor({ error, variables }: Conduct): string[] {
    const words = `${error?.text} ${error?.code}`.split(/\W/)
    const isNeeded = (name: string): boolean =>
      this.code.some((text) => new RegExp(`\\b${name}\\b(?!['"\\])\\s]*[|?&=!])`).test(text))
    return [...(error ? this.service.observer.variables : [])]
      .flatMap(([name, isSet]) =>
        !isSet && /^[A-Z]\w+$/.test(name) && (variables.has(name) || words.includes(name)) ? name : [],
      )
      .filter(isNeeded)
  }

  get code(): readonly string[] {
    const { folder } = this
    return (this.texts ??= folder === undefined ? [] : outsideHandlers(() => codeAmong(filesIn(folder))))
  }

  async columns(): Promise<Record<string, readonly DataColumn[]>> {
    return (this.schema ??= await this.service.columns())
  }

  async missingIn(request: HttpRequest): Promise<string[][]> {
    return missingFields(request.body!, () =>
      this.walk.attempt(async () => void (await this.walk.send(request))),
    )
  }

  mayEdit(table: string): boolean {
    return this.service.mayEdit(table)
  }

  async edit(edit: DataEdit, sentence: string): Promise<DataRow | undefined> {
    const { walk } = this
    return walk.attempt(async () => {
      const isDone = isSuccess(await walk.send(editOf(edit, sentence)))
      return isDone
        ? this.last.changes.find(({ table, change }) => table === edit.table && change !== 'removed')?.row
        : undefined
    })
  }
}
