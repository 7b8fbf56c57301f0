/** Lets sources of requests look into a service, and change its data. */
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { DataColumn, DataEdit, DataRow, DataTables } from '../../hosting/server/index.js'
import { codeAmong, filesIn, type Inside, type Session } from '../requests/index.js'
import { editOf } from './trials/edits.js'
import { isSuccess } from './trials/http.js'
import type { Service, Snapshot } from './trials/service.js'
import type { Outcome } from './trials/trial.js'

/** The parts of a walk that this file uses. */
interface Walk extends Pick<Session, 'send' | 'attempt'> {
  readonly visits: readonly {
    readonly base: Snapshot
    readonly outcome: Outcome
    readonly isUndone?: boolean
  }[]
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
    const { outcome, isUndone = false } = this.walk.visits.at(-1) ?? {}
    return { isUndone, statements: outcome?.steps ?? [], changes: outcome?.changes ?? [] }
  }

  get seeded(): DataTables {
    return this.walk.visits[0]?.base.tables ?? {}
  }

  get variables(): readonly string[] {
    return this.service.variables
  }

  get code(): readonly string[] {
    const { folder } = this
    return (this.texts ??= folder === undefined ? [] : outsideHandlers(() => codeAmong(filesIn(folder))))
  }

  async columns(): Promise<Record<string, readonly DataColumn[]>> {
    return (this.schema ??= await this.service.columns())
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
