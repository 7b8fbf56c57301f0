// n1 and n2 keep events in a database, and post them in batches to n3 over HTTP until it confirms them.
// Time limit: a request takes at most 500 ms, and the next one follows after 200 ms. 2 s cover a failed
// round and a successful one.
// Bug: the events of a failed request stay marked as in flight, and are never posted again.
import { createServer, request } from 'node:http'
import { callers, nemesis, recovers, scenario, typed } from 'seedbed'
import { cluster, memberClient, type ClusterMember } from 'seedbed/node'

class Events {
  rows: Record<string, string> = {}
  async mark(events: string[], status: string) {
    for (const event of events) this.rows[event] = status
  }
  async pending() {
    return Object.keys(this.rows).filter((event) => this.rows[event] === 'pending')
  }
}

function post(events: string[]) {
  return new Promise<void>((resolve, reject) => {
    const sent = request({ host: 'n3', port: 7000, method: 'POST', agent: false }, (response) => {
      response.on('error', reject).resume()
      if (response.statusCode === 204) resolve()
      else reject(new Error('not stored'))
    })
    const timer = setTimeout(() => sent.destroy(new Error('timeout')), 500)
    sent.on('error', reject).on('close', () => clearTimeout(timer))
    sent.end(JSON.stringify(events))
  })
}

async function start({ id, persist }: ClusterMember, buggy: boolean) {
  const db = await persist(new Events(), ['mark'])
  const inFlight = new Set<string>()

  async function relay() {
    try {
      const batch = (await db.pending()).filter((event) => !inFlight.has(event))
      if (batch.length === 0) return
      for (const event of batch) inFlight.add(event)
      await post(batch)
      await db.mark(batch, 'sent')
      for (const event of batch) inFlight.delete(event)
    } catch {
      if (!buggy) inFlight.clear()
    } finally {
      setTimeout(() => void relay(), 200)
    }
  }

  if (id === 'n3') {
    createServer((incoming, response) => {
      let body = ''
      incoming.on('data', (chunk: Buffer) => (body += chunk.toString()))
      incoming.on('end', () => {
        db.mark(JSON.parse(body) as string[], 'received').then(
          () => response.writeHead(204).end(),
          () => response.writeHead(503).end(),
        )
      })
    }).listen(7000)
  } else void relay()
  return { db, emit: ({ event }: { event: string }) => db.mark([event], 'pending') }
}

export default scenario({
  name: 'webhook-outbox',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), {
      view: ({ db }) => ({ pending: Object.values(db.rows).filter((status) => status === 'pending').length }),
    })
    return {
      servers,
      clients: callers(memberClient({ at: 'any', among: ['n1', 'n2'], timeout: 500 }), {
        count: 1,
        requests: 6,
        request: ({ client, n }) => ({ f: 'emit', event: `${client}-${n}` }),
      }),
      faults: nemesis(),
      duration: 3000,
      checks: [
        typed(servers).leadsTo(
          'outboxes-drain',
          ({ nodes }) => nodes.some(({ process }) => (process?.view?.pending ?? 0) > 0),
          ({ nodes }) => nodes.every(({ process }) => process?.view?.pending === 0),
          { within: 2000 },
        ),
        recovers({ within: 2000 }),
      ],
    }
  },
})
