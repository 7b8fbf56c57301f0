// n1 grants a durable lease to one of three candidates. Each wall clock is within 50 ms of the true time.
// Time limit: an abandoned lease blocks others for 800 ms, plus 200 ms for the guard and clock errors.
// Candidates ask every 250 ms, so 2.5 s suffice.
// Bug: a candidate that was refused stops asking, so nobody replaces a leader that has crashed.
import { nemesis, scenario, typed } from 'seedbed'
import { oneLeader } from 'seedbed/check'
import { defaultFaultModel } from 'seedbed/faults'
import { cluster, type ClusterMember } from 'seedbed/node'

const LEASE = 800
const OFFSET = 50
type Lease = { session: string; expires: number }

function start({ id, store, call, onCall }: ClusterMember, buggy: boolean) {
  const state = { expires: 0, role: 'follower' }
  if (id === 'n1') {
    let lease = store.get<Lease>('lease') ?? { session: '', expires: 0 }
    onCall(({ session }: { session: string }) => {
      const now = Date.now()
      // After this guard, the lease has expired on every clock, even one that later jumps back.
      if (session !== lease.session && now <= lease.expires + 2 * OFFSET) return null
      const next = { session, expires: Math.max(lease.expires, now + LEASE) }
      store.set('lease', next)
      lease = next
      return lease.expires
    })
    return state
  }

  const session = crypto.randomUUID()
  const timer = setInterval(() => void acquire(), 250)
  async function acquire() {
    const expires = await call<number | null>('n1', { session }, { timeout: 250 }).catch(() => 0)
    if (buggy && expires === null) clearInterval(timer)
    state.expires = Math.max(state.expires, expires ?? 0)
    state.role = Date.now() < state.expires ? 'leader' : 'follower'
  }
  return state
}

export default scenario({
  name: 'lease-leader',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), { count: 4, view: (state) => ({ ...state }) })
    return {
      servers,
      faults: nemesis(),
      faultModel: { ...defaultFaultModel, mostOffset: OFFSET },
      duration: 5000,
      checks: [
        oneLeader(({ expires }: { expires: number }, member) => member.wallClock!() < expires),
        typed(servers).settles(
          'a-leader',
          (all) => Object.values(all).some(({ view }) => view.role === 'leader'),
          { within: 2500 },
        ),
      ],
    }
  },
})
