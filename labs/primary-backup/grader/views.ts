import type { Env, Process, ProcessFactory } from 'seedbed'
import { createProcess } from 'seedbed/kernel'

export const STORES = ['n1', 'n2', 'n3']

const SERVICE = 'n4'

interface View {
  readonly type: 'view'
  readonly number: number
  readonly primary: string
  readonly backup: string | null
}

/**
 * Changes the view again and again, without telling a replaced primary soon. It keeps the promises of the task: the primary of a view is the last
 * primary or a backup that has its copy, and learns of the view after its backup.
 */
class ViewService {
  private view: View = { type: 'view', number: 1, primary: 'n1', backup: 'n2' }
  private readonly informed = new Set<string>()
  private isCopied = false

  constructor(
    private readonly env: Env,
    private readonly until: number,
  ) {}

  start() {
    this.timeout('tell')
    this.env.setTimer('change', 300)
  }

  receive({ type, number }: { type: 'knows' | 'copied'; number: number }, from: string) {
    if (number !== this.view.number) return
    if (type === 'copied') this.isCopied = true
    else if (this.informed.size < this.informed.add(from).size) this.tell()
  }

  timeout(name: string) {
    const random = this.env.random('views')
    if (name === 'change' && this.env.uptime() > this.until) return
    if (name === 'change') {
      const { number, primary: old, backup } = this.view
      const primary = this.isCopied && random.chance(0.8) ? backup! : old
      const next = random.chance(0.2) ? null : random.pick(STORES.filter((one) => one !== primary))
      this.view = { type: 'view', number: number + 1, primary, backup: next }
      this.informed.clear()
      this.isCopied = false
    }
    this.tell()
    this.env.setTimer(name, name === 'tell' ? 50 : random.int(100, 700))
  }

  tell() {
    const { primary, backup } = this.view
    const isBackupInformed = backup === null || this.informed.has(backup)
    for (const to of STORES.filter((one) => !this.informed.has(one)))
      if (to === backup || (to === primary ? isBackupInformed : this.env.random('others').chance(0.1)))
        this.env.send(to, this.view)
  }
}

/** Runs a solution, and tells the view service which views and copies have reached it. */
function reporting(server: ProcessFactory, env: Env): Process {
  const store = createProcess(server, env)
  return {
    start: () => store.start?.(),
    timeout: (name) => store.timeout?.(name),
    serve: (request, from) => store.serve?.(request, from),
    receive(message, from) {
      if (from === env.id) return store.receive?.(message, from)
      if (message?.type === 'view') env.send(SERVICE, { type: 'knows', number: message.number })
      if (message?.type === 'confirmed' && message.id === null)
        env.send(SERVICE, { type: 'copied', number: message.view })
      return store.receive?.(message, from)
    },
  }
}

/** Three servers of a solution, and a view service that changes the view until this time, ms. */
export const withViews = (server: ProcessFactory, until: number) => ({
  count: 4,
  quorum: 4,
  process: (env: Env) => (env.id === SERVICE ? new ViewService(env, until) : reporting(server, env)),
})
