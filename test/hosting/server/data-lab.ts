import net from 'node:net'
import { at, defineFault, run, scenario } from 'seedbed'
import { client, programs } from 'seedbed/node'
import type { DataStatement, DataTables, Server, StatementReader } from 'seedbed/server'

/** The data of the server `db`, for a script that runs as a client of the simulation. */
export interface DataLab {
  /** The statements that clients have sent to `localhost:PROXY` since the last call. */
  statements(): DataStatement[]
  prepare(firstId: number): Promise<void>
  tables(): Promise<DataTables>
  received(): Promise<DataTables>
  save(): Promise<unknown>
  restore(saved: unknown): Promise<void>
  /** Calls a function in an event of the server. */
  onServer<T>(act: (server: unknown) => T): Promise<T>
}

/** The port of a proxy in the client's machine. It reads the statements, and passes them to the option `port` of `withData`. */
export const PROXY = 9000

/** The time between two events in which the server can be called, ms. */
const PERIOD = 200

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Runs a script against a server, and throws its error. Returns the digest of the run. */
export async function withData<Options>(
  server: Server<Options>,
  { port, options, others }: { port?: number; options?: Options; others?: Parameters<typeof programs>[0] },
  script: (lab: DataLab) => Promise<void>,
): Promise<string> {
  const { definition } = server
  const data = definition.data!
  const calls: ((server: unknown) => void)[] = []
  const seen: DataStatement[] = []
  async function onServer<T>(act: (server: unknown) => T): Promise<T> {
    let result: (() => T) | undefined
    calls.push((process) => {
      try {
        const value = act(process)
        result = () => value
      } catch (error) {
        result = () => {
          throw error
        }
      }
    })
    while (result === undefined) await sleep(PERIOD / 4)
    return result()
  }
  const lab: DataLab = {
    onServer,
    statements: () => seen.splice(0),
    prepare: (firstId) => onServer((process) => data.prepare?.(process, firstId)),
    tables: () => onServer((process) => data.tables(process)),
    received: () => onServer((process) => definition.received!(process)),
    save: () => onServer((process) => data.save(process) as unknown),
    restore: (saved) => onServer((process) => data.restore(process, saved)),
  }
  let outcome: { readonly error?: unknown } | undefined
  const runs = client(
    async () => {
      if (port !== undefined)
        net.createServer((socket) => forward(socket, port, data.statements(), seen)).listen(PROXY)
      outcome = await script(lab).then(
        () => ({}),
        (error: unknown) => ({ error }),
      )
    },
    { timeout: 1000 * PERIOD },
  )
  const call = defineFault({ kind: 'call', inject: (process) => void calls.shift()?.(process) })
  const { violations, digest } = await run(
    scenario({
      name: 'data',
      servers: programs({ db: server(options), ...others }),
      clients: {
        count: 1,
        process: runs,
        workload: { draw: () => [{ at: 1000, input: null }], probe: () => null },
      },
      customFaults: [call],
      faults: Array.from({ length: 400 }, (_, i) => at(1000 + i * PERIOD).fault(call, { node: 'db' })),
      duration: 410 * PERIOD,
      checks: [
        {
          name: 'ends',
          monitor: () => ({ changed: () => (outcome !== undefined ? 'the script has ended' : undefined) }),
        },
      ],
    }),
    { seed: 1 },
  )
  if (outcome === undefined) throw new Error(`the script did not end: ${violations[0]?.message}`)
  if ('error' in outcome) throw outcome.error
  return digest
}

/** Passes on only what the reader has framed. It gets the bytes in small pieces, as a network may split them. */
function forward(socket: net.Socket, port: number, read: StatementReader, seen: DataStatement[]): void {
  const server = net.connect(port, 'db')
  server.pipe(socket)
  for (const one of [socket, server]) one.on('error', () => {})
  let bytes = ''
  socket.on('close', () => server.end())
  socket.setEncoding('latin1').on('data', (chunk: string) => {
    for (const piece of chunk.match(/[^]{1,7}/g)!) {
      bytes += piece
      for (let next; bytes !== '' && (next = read(bytes)); bytes = bytes.slice(next.size)) {
        if (next.statement !== undefined) seen.push(next.statement)
        server.write(bytes.slice(0, next.size), 'latin1')
      }
    }
  })
}
