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
  const send = (method: string, params = {}) => socket!.send(JSON.stringify({ id: ++id, method, params }))
  child.stderr!.on('data', (text) => {
    if (String(text).includes('Waiting for the debugger to disconnect')) socket?.close()
    const url = /listening on (ws:\/\/127\.0\.0\.1\S+)/.exec(text)?.[1]
    if (url === undefined || socket !== undefined) return
    socket = new WebSocket(url)
    socket.onopen = () => {
      send('Debugger.enable')
      if (breakpoint) send('Debugger.setBreakpointByUrl', breakpoint)
      send('Runtime.runIfWaitingForDebugger')
    }
    socket.onmessage = ({ data }) => {
      const { method, params } = JSON.parse(data)
      if (method !== 'Debugger.paused') return
      stops.push(params.callFrames[0].functionName)
      send('Debugger.resume')
    }
  })
  return stops
}
