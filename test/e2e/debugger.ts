import type { ChildProcess } from 'node:child_process'
import { WebSocket } from 'undici'

/** Attaches to a command as soon as it waits for a debugger, and continues after each stop. Returns a list that gets the name of each stopped function. */
export function attachDebugger(
  child: ChildProcess,
  breakpoint?: { urlRegex: string; lineNumber: number },
): string[] {
  const stops: string[] = []
  let socket: WebSocket | undefined
  let id = 0
  let printed = ''
  const send = (method: string, params = {}) => socket!.send(JSON.stringify({ id: ++id, method, params }))
  child.stderr!.on('data', (text) => {
    printed += text
    if (printed.includes('Waiting for the debugger to disconnect')) socket?.close()
    const url = /listening on (ws:\/\/127\.0\.0\.1\S+)\s/.exec(printed)?.[1]
    if (url === undefined || socket !== undefined) return
    socket = new WebSocket(url)
    socket.onopen = () => {
      send('Debugger.enable')
      if (breakpoint) send('Debugger.setBreakpointByUrl', breakpoint)
      send('NodeRuntime.enable')
      send('Runtime.runIfWaitingForDebugger')
    }
    socket.onmessage = ({ data }) => {
      const { method, params } = JSON.parse(data)
      // Node accepts connections before it waits, and ignores this command until then. Early versions of Node 20 lack the event.
      if (method === 'NodeRuntime.waitingForDebugger') send('Runtime.runIfWaitingForDebugger')
      if (method !== 'Debugger.paused') return
      stops.push(params.callFrames[0].functionName)
      send('Debugger.resume')
    }
  })
  return stops
}
