import { type ChildProcess, fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { builtFile } from '../../system/own-package.js'
import { conditionFlags } from '../../system/conditions.js'

/** A range below the ephemeral ports, so that no outgoing connection takes a server's port while it is down. */
const [FIRST_PORT, PORT_COUNT] = [20_000, 12_000]

export async function findFreePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  const first = randomInt(PORT_COUNT)
  for (let i = 0; i < PORT_COUNT && ports.length < count; i++) {
    const port = FIRST_PORT + ((first + i) % PORT_COUNT)
    const server = createServer().listen(port, '127.0.0.1')
    if (await once(server, 'listening').catch(() => false)) ports.push(port)
    await new Promise((resolve) => server.close(resolve))
  }
  return ports
}

/** A server in a process of its own. It starts again after a kill, also after one by the user. */
export class ServerProcess {
  kills = 0
  private child!: ChildProcess
  private isOver = false
  private isUp = false
  private readonly waiting: (() => void)[] = []

  constructor(
    private readonly task: unknown,
    private readonly listener: { started(pid: number): void; failed(reason: string): void },
  ) {
    this.start()
  }

  /** Resolves when the server runs. */
  async started(): Promise<void> {
    if (!this.isUp) await new Promise<void>((resolve) => this.waiting.push(resolve))
  }

  kill(): void {
    this.isUp = false
    this.child.kill('SIGKILL')
  }

  async end(): Promise<void> {
    this.isOver = true
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit')
  }

  private start(): void {
    const child = (this.child = fork(builtFile('cli/real-server.js'), [JSON.stringify(this.task)], {
      stdio: ['ignore', 2, 2, 'ipc'],
      execArgv: conditionFlags(),
    }))
    child.once('message', () => {
      this.isUp = true
      this.listener.started(child.pid!)
      for (const resolve of this.waiting.splice(0)) resolve()
    })
    child.on('error', ({ message }) => this.listener.failed(message))
    child.on('exit', (code, signal) => {
      this.isUp = false
      // A terminal sends Ctrl-C to the servers too.
      if (this.isOver || signal === 'SIGINT') return
      if (signal !== 'SIGKILL' && signal !== 'SIGTERM')
        return this.listener.failed(signal ?? `exit code ${code}`)
      this.kills++
      this.start()
    })
  }
}
