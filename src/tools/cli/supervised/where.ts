import type { Debugger, NodeWorker } from 'node:inspector'
import { Session } from 'node:inspector/promises'
import type { Worker } from 'node:worker_threads'

/** The number of stack frames to read: more than a handler needs. */
const MAX_FRAMES = 40
const ARGUMENTS_EXPRESSION = 'JSON.stringify([...arguments]).slice(1, -1).slice(0, 200)'

/**
 * Returns which node a thread is running, what it handles, and in which function. The thread is paused for a moment, even in a loop that never
 * ends.
 */
export async function describeThreadLocation({ threadId }: Worker): Promise<string> {
  const session = new Session()
  session.connect()
  try {
    const thread = await InspectedThread.attach(session, threadId)
    return await thread.where()
  } finally {
    session.disconnect()
  }
}

/** A connection to a worker thread through Node's inspector protocol. */
class InspectedThread {
  private asked = 0
  private readonly answers = new Map<number, (result: unknown) => void>()
  private paused: (frames: Debugger.CallFrame[]) => void = () => undefined

  private constructor(
    private readonly session: Session,
    private readonly sessionId: NodeWorker.SessionID,
  ) {
    session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
      if (params.sessionId !== sessionId) return
      const { id, result, method, params: event } = JSON.parse(params.message) as InspectorMessage
      if (id !== undefined) this.answers.get(id)?.(result)
      else if (method === 'Debugger.paused') this.paused(event!.callFrames)
    })
  }

  static async attach(session: Session, threadId: number): Promise<InspectedThread> {
    const attached = new Promise<InspectedThread>((resolve) =>
      session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
        if (workerInfo.workerId === String(threadId)) resolve(new InspectedThread(session, sessionId))
      }),
    )
    await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false })
    return attached
  }

  async where(): Promise<string> {
    const stopped = new Promise<Debugger.CallFrame[]>((resolve) => (this.paused = resolve))
    await this.ask('Debugger.enable')
    await this.ask('Debugger.pause')
    const frames = await stopped
    try {
      return await this.describe(frames)
    } finally {
      // A paused thread cannot be terminated.
      await this.ask('Debugger.resume')
    }
  }

  private async describe(frames: Debugger.CallFrame[]): Promise<string> {
    const [{ functionName, url, location }] = frames
    let where = `it is in ${functionName || 'a function'}${url && ` (${url}:${location.lineNumber + 1})`}`
    // The name of the outermost method of a process shows what the node handles.
    for (const frame of frames.slice(0, MAX_FRAMES)) {
      const node = await this.valueOf(frame, 'this?.env?.id')
      if (typeof node !== 'string') continue
      const given = (await this.valueOf(frame, ARGUMENTS_EXPRESSION)) as string
      where = `${node} handles ${frame.functionName}(${given}), and is in ${functionName}`
    }
    return where
  }

  private async valueOf({ callFrameId }: Debugger.CallFrame, expression: string): Promise<unknown> {
    const asked = { callFrameId, expression, silent: true }
    const { result } = (await this.ask('Debugger.evaluateOnCallFrame', asked)) as {
      result: { value?: unknown }
    }
    return result.value
  }

  private ask(method: string, params: object = {}): Promise<unknown> {
    const id = ++this.asked
    const answer = new Promise<unknown>((resolve) => this.answers.set(id, resolve))
    const { sessionId } = this
    const message = JSON.stringify({ id, method, params })
    return this.session.post('NodeWorker.sendMessageToWorker', { sessionId, message }).then(() => answer)
  }
}

interface InspectorMessage {
  readonly id?: number
  readonly result?: unknown
  readonly method?: string
  readonly params?: { readonly callFrames: Debugger.CallFrame[] }
}
