// n1 appends fixed-size records to a file. Followers stream them over TCP into their own files.
// Time limit: a follower drops a connection after 800 ms of silence, and reconnects after 200 ms. A member
// that could not open its file restarts after 1 s. 3 s suffice.
// Bug: followers have no idle timeout, so they wait on a half-open connection after a crash of n1.
import { constants, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { callers, nemesis, scenario, typed } from 'seedbed'
import { reachesAll } from 'seedbed/check'
import { cluster, memberClient, type ClusterMember } from 'seedbed/node'

const SIZE = 24

function onLines(socket: Socket, handle: (line: string) => void) {
  let rest = ''
  socket.on('error', () => socket.destroy())
  socket.on('data', (chunk) => {
    const lines = (rest + chunk.toString()).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (line !== '' && !socket.destroyed) handle(line)
  })
}

function start({ id }: ClusterMember, buggy: boolean) {
  const file = openSync('/data/log', constants.O_RDWR | constants.O_CREAT)
  fsyncSync(file)
  // A torn record has no newline, and the next append overwrites it.
  const records = readFileSync('/data/log', 'utf8').split('\n').slice(0, -1)
  const log = records.map((record) => record.trim())
  const followers = new Set<Socket>()

  function append({ entry }: { entry: string }) {
    if (writeSync(file, `${entry.padEnd(SIZE - 1)}\n`, log.length * SIZE) < SIZE)
      throw new Error('short write')
    fsyncSync(file)
    for (const socket of followers) socket.write(`${entry}\n`)
    return log.push(entry)
  }

  function follow() {
    const socket = connect(7000, 'n1')
    if (!buggy) socket.setTimeout(800, () => socket.destroy())
    socket.on('close', () => setTimeout(follow, 200))
    socket.write(`${log.length}\n`)
    onLines(socket, (entry) => {
      try {
        append({ entry })
      } catch {
        socket.destroy() // The disk is full. The next connection resumes at this entry.
      }
    })
  }

  if (id === 'n1') {
    createServer((socket) => {
      socket.on('close', () => followers.delete(socket))
      onLines(socket, (offset) => {
        socket.write(`${log.slice(Number(offset)).join('\n')}\n`)
        followers.add(socket)
      })
    }).listen(7000)
    setInterval(() => followers.forEach((socket) => socket.write('\n')), 400)
  } else follow()
  return { log, append }
}

export default scenario({
  name: 'log-shipping',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), { view: ({ log }) => ({ log: [...log] }) })
    return {
      servers,
      clients: callers(memberClient({ among: ['n1'] }), {
        count: 1,
        requests: 8,
        request: ({ client, n }) => ({ f: 'append', entry: `${client}-${n}` }),
      }),
      faults: nemesis(),
      duration: 4000,
      checks: [
        typed(servers).ensure('logs-match', (all) => {
          const logs = Object.values(all).map(({ view }) => view.log)
          return logs.every((a) => logs.every((b) => a.every((entry, i) => i >= b.length || b[i] === entry)))
        }),
        reachesAll(({ log }: { log: string[] }, { entry }: { entry: string }) => log.includes(entry), {
          isDurable: true,
          within: 3000,
        }),
      ],
    }
  },
})
