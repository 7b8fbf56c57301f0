import { type Cell, EMPTY, newer } from '../../search/flaws/cell.js'
import { askMajority, type Surroundings } from './surroundings.js'

type Command = { key: string; id: string } & ({ f: 'get' } | { f: 'put'; value: string })
type Call = { type: 'read'; key: string } | { type: 'write'; key: string; cell: Cell }

/**
 * A replica of a store with majorities for reads and writes. The server that gets a command coordinates it.
 *
 * The flaw `monotonic`: a read that finds different values repairs the replicas in the background, and answers at once. A later read can ask
 * another majority, and return the older value.
 */
export class QuorumReplica {
  constructor(
    private readonly around: Surroundings,
    private readonly fixed: boolean,
  ) {}

  serve(request: Command | Call): Promise<string | null> | Cell {
    if ('f' in request) return this.coordinate(request)
    const { store } = this.around
    const own = store.get<Cell>(`cell ${request.key}`) ?? EMPTY
    if (request.type === 'write' && newer(own, request.cell) !== own)
      store.set(`cell ${request.key}`, request.cell)
    return own
  }

  private async coordinate(command: Command): Promise<string | null> {
    const { key, id } = command
    const cells = await this.ask({ type: 'read', key })
    const latest = cells.reduce(newer)
    if (command.f === 'get') {
      if (cells.every((cell) => cell.id === latest.id)) return latest.value
      const repair = this.ask({ type: 'write', key, cell: latest })
      if (this.fixed) await repair
      else repair.catch(() => {})
      return latest.value
    }
    // A duplicate of the request must not get a newer version.
    const { store } = this.around
    const version = store.get<number>(`version ${id}`) ?? latest.version + 1
    store.set(`version ${id}`, version)
    await this.ask({ type: 'write', key, cell: { version, id, value: command.value } })
    return null
  }

  private ask(call: Call): Promise<Cell[]> {
    return askMajority(this.around, this.around.members, call)
  }
}
