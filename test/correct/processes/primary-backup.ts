// A key-value store with a fixed primary, which responds only when the backup has the state that the request
// saw. The primary sends one snapshot at a time.
// Time limit: a lost snapshot costs 150 ms and a lost request 400 ms. One snapshot then serves all waiting
// requests. 1.2 s is three times the longer timeout.
// Bug: a failed transfer leaves the promise chain rejected, so no later transfer starts.
import {
  callers,
  Durable,
  kvWorkload,
  linearizable,
  nemesis,
  recovers,
  scenario,
  seconds,
  services,
  type Env,
} from 'seedbed'
import { kv } from 'seedbed/check'

type Snapshot = { version: number; data: Record<string, unknown> }
type Request = { f: string; key: string; value?: unknown }

class Primary {
  private readonly state: Durable<Snapshot>
  private replicated = 0
  private transfers = Promise.resolve()
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.state = new Durable<Snapshot>(env, 'state', { version: 0, data: {} })
  }
  async serve({ f, key, value }: Request, _from: string, id: string) {
    if (f === 'put') {
      this.state.once(id, () => {
        const { version, data } = this.state.value
        this.state.set({ version: version + 1, data: { ...data, [key]: value } })
        return true
      })
    }
    const seen = this.state.value
    const transfer = this.transfers.then(() => this.replicate(seen.version))
    this.transfers = this.buggy ? transfer : transfer.catch(() => undefined)
    await transfer
    return f === 'put' ? 'stored' : (seen.data[key] ?? null)
  }
  private async replicate(version: number) {
    if (version <= this.replicated) return
    const snapshot = this.state.value
    await this.env.call('backup', snapshot, { timeout: 150 })
    this.replicated = snapshot.version
  }
}

class Backup {
  private readonly state: Durable<Snapshot>
  constructor(env: Env) {
    this.state = new Durable<Snapshot>(env, 'state', { version: 0, data: {} })
  }
  serve(snapshot: Snapshot) {
    if (snapshot.version > this.state.value.version) this.state.set(snapshot)
    return 'stored'
  }
}

export default scenario({
  name: 'primary-backup',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: services({ primary: (env: Env) => new Primary(env, buggy), backup: Backup }),
    clients: callers('primary', { timeout: 400, workload: kvWorkload({ mix: { cas: 0, delete: 0 } }) }),
    faults: nemesis(),
    duration: seconds(4),
    checks: [recovers({ within: 1200 }), linearizable(kv())],
  }),
})
