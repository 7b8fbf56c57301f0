/** A test runner that a test has started as its worker. */
import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Signal } from 'seedbed/search'
import type { WorkerSnapshot } from '../loader-mismatch.js'
import type { SeedsTask } from '../runs.js'
import { type FromWorker, receive, send } from './channel.js'
import { ENDED_FILE, HAS_PROCESS_GROUPS } from './end-runner.js'
import type { LaunchCommand } from './launch.js'
import { startRunner } from './start-runner.js'

/** It uses no timers, because the test may have replaced them. */
export class WorkerProcess {
  /** Resolves when the worker has reached the call, or with undefined if it ends before. */
  readonly ready: Promise<WorkerSnapshot | undefined>
  isConnected = false
  private readonly folder = mkdtempSync(join(tmpdir(), 'seedbed-'))
  private readonly server = createServer()
  private readonly child: ChildProcess
  private readonly exited: Promise<unknown>
  private socket: Socket | undefined
  private onMessage: ((message: FromWorker) => void) | undefined
  private closed: Promise<void> | undefined

  /** @param call - the id of the call that the worker serves */
  constructor(launch: LaunchCommand, call: string) {
    const { folder, server } = this
    const address = join(process.platform === 'win32' ? String.raw`\\?\pipe` : '', folder, 'socket')
    server.maxConnections = 1
    server.on('error', () => void this.close()).listen({ path: address, exclusive: true })
    this.child = startRunner(launch, folder, { SEEDBED_PARENT: address, SEEDBED_PARENT_CALL: call }, 'ignore')
    this.exited = new Promise((resolve) => this.child.on('exit', resolve).on('error', resolve))
    this.ready = new Promise((resolve) => {
      this.onMessage = ({ snapshot }) => resolve(snapshot)
      void this.exited.then(() => resolve(undefined))
    })
    server.once('connection', (socket) => {
      server.close()
      this.isConnected = true
      this.socket = socket.on('close', () => {
        this.isConnected = false
        this.onMessage?.({ done: true })
      })
      receive(socket, (message) => this.onMessage?.(message))
    })
  }

  /** Runs seeds in order. It ends early before a seed that does not pass, or if the worker has ended. */
  run(task: SeedsTask, onRun: (message: FromWorker) => void, signal: Signal): Promise<void> {
    return new Promise((resolve, reject: (error: Error) => void) => {
      if (!this.isConnected) return resolve()
      this.onMessage = (message) => {
        if (message.done) return resolve()
        try {
          onRun(message)
        } catch (error) {
          this.socket!.destroy()
          reject(error as Error)
        }
        if (signal.aborted) send(this.socket!, 'abort')
      }
      send(this.socket!, task)
    })
  }

  /** Lets the runner call its hooks and exit, and then ends the processes that are left. */
  close(): Promise<void> {
    return (this.closed ??= this.end())
  }

  private async end(): Promise<void> {
    this.server.close()
    try {
      writeFileSync(join(this.folder, ENDED_FILE), '')
    } catch {
      // The worker has already exited, and removed its folder.
    }
    if (this.socket === undefined) this.kill('SIGTERM')
    this.socket?.destroy()
    await this.exited
    this.kill('SIGKILL')
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 })
  }

  private kill(signal: NodeJS.Signals): void {
    try {
      if (HAS_PROCESS_GROUPS && this.child.pid) process.kill(-this.child.pid, signal)
      else this.child.kill(signal)
    } catch {
      // No process of the group is left.
    }
  }
}
