import { isHttpRequestStart } from '../../../engine/trace/http-format.js'
import type { FinderOfWaits, Waits, WaitSite } from '../../runs/wait-finder.js'
import type { Connection, User } from '../../machine/tcp/connection.js'
import { TAP, type Tap, type Tapped } from '../../machine/tcp/tap.js'
import { type Client, describeWaits } from './describe-waits.js'
import { holdersOf } from './locks.js'
import { Owners } from './owners.js'
import { RecordedLine, UNKNOWN } from './recorded-line.js'
import { type Request, requestsIn } from './requests.js'

/** Records the connections of programs, and describes what they wait for at the end of a run. */
export class WaitFinder implements Tap, FinderOfWaits {
  private readonly owners = new Owners(UNKNOWN)
  private readonly all: RecordedLine[] = []

  constructor(private readonly site: WaitSite) {
    this.owners.findsPlaces = this.owners.needsRunningCode = true
    for (const { belongings } of site.servers) belongings.set(TAP, this)
  }

  attach(program: Tapped, connection: Connection, socket: User, scope: object): RecordedLine {
    const line = new RecordedLine(this.owners, this.site.now, program, connection, socket, scope)
    if (program.record.isFile) this.all.push(line)
    return line
  }

  line(): string | undefined {
    return this.owners.current()?.stack.slice(0, 2).join(', called at ') || undefined
  }

  rested(): void {
    this.owners.endEvent()
  }

  release(): void {
    this.owners.release()
  }

  waits(since: number): Waits {
    const clients = this.all
      .filter(({ connection, isOpen }) => connection.up && isOpen)
      .map((line) => this.clientOf(line))
    return describeWaits(
      { clients, silent: this.silent(since), holdersOf: (client) => this.holders(client, clients) },
      since,
    )
  }

  private clientOf({ connection: { id, peer }, program, pieces, isConnected }: RecordedLine): Client {
    const { formats } = this.site
    const [{ at, cause }] = pieces
    const own = formats.get(peer)
    const requests: Request[] = isConnected
      ? requestsIn(pieces, own === undefined ? [...formats.values()] : [own])
      : [{ text: 'a new connection', at, cause: cause!, lacks: 'answer' }]
    return { name: id.slice(0, id.indexOf('>')), node: program.effects.env.id, server: peer, requests }
  }

  private holders({ name, server }: Client, clients: readonly Client[]): Client[] {
    const names = holdersOf(name, this.site.servers.find(({ id }) => id === server)?.belongings ?? new Map())
    return clients.filter((one) => names.includes(one.name))
  }

  /** Returns the running programs that have not begun to answer an HTTP request, each with the time of such a request. */
  private silent(since: number): Map<string, number> {
    const lines = this.all.filter(({ connection, program, pieces }) => {
      const { cause, at, bytes } = pieces.at(-1)!
      const isHttp = isHttpRequestStart(pieces[1]?.bytes ?? bytes)
      return !connection.up && !program.effects.over && cause === undefined && at <= since && isHttp
    })
    return new Map(lines.reverse().map(({ program, pieces }) => [program.effects.env.id, pieces.at(-1)!.at]))
  }
}
