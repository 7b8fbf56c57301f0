// n1 pushes its durable configuration over long-lived TCP connections that have no application timeout.
// Time limit: a ping within 500 ms reveals a dead connection, and n1 reconnects after 200 ms. 2 s suffice.
// Bug: a new connection gets only later changes, so a restarted subscriber keeps the default configuration.
import { connect, createServer, type Socket } from 'node:net'
import { callers, nemesis, scenario, typed } from 'seedbed'
import { cluster, memberClient, type ClusterMember } from 'seedbed/node'

type Config = { revision: number; value: string }

function start({ id, peers, store }: ClusterMember, buggy: boolean) {
  let config = store.get<Config>('config') ?? { revision: 0, value: 'default' }
  const sockets = new Set<Socket>()
  const push = (socket: Socket) => socket.write(`${JSON.stringify(config)}\n`)

  function dial(peer: string) {
    const socket = connect(7000, peer)
    sockets.add(socket)
    if (!buggy) push(socket)
    socket.resume()
    socket.on('error', () => socket.destroy())
    socket.on('close', () => {
      sockets.delete(socket)
      setTimeout(() => dial(peer), 200)
    })
  }

  function subscribe(socket: Socket) {
    let rest = ''
    socket.on('error', () => socket.destroy())
    socket.on('data', (chunk) => {
      const lines = (rest + chunk.toString()).split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines.filter(Boolean)) {
        const next = JSON.parse(line) as Config
        if (next.revision > config.revision) config = next
      }
    })
  }

  if (id === 'n1') {
    peers.forEach(dial)
    setInterval(() => sockets.forEach((socket) => socket.write('\n')), 500)
  } else createServer(subscribe).listen(7000)

  return {
    state: () => ({ ...config }),
    publish({ value }: { value: string }) {
      if (value === config.value) return config.revision
      const next = { revision: config.revision + 1, value }
      store.set('config', next)
      config = next
      sockets.forEach(push)
      return config.revision
    },
  }
}

export default scenario({
  name: 'config-push',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), { view: ({ state }) => state() })
    const { ensure, settles } = typed(servers)
    return {
      servers,
      clients: callers(memberClient({ among: ['n1'] }), {
        count: 1,
        requests: 8,
        request: ({ random }) => ({ f: 'publish', value: random.pick(['blue', 'green']) }),
      }),
      faults: nemesis(),
      duration: 15_000,
      checks: [
        ensure('one-value-per-revision', (all) => {
          const views = Object.values(all).map(({ view }) => view)
          return views.every((a) => views.every((b) => a.revision !== b.revision || a.value === b.value))
        }),
        settles(
          'same-revision',
          (all) => new Set(Object.values(all).map(({ view }) => view.revision)).size === 1,
          { within: 2000 },
        ),
      ],
    }
  },
})
