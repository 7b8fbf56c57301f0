import { Socket } from 'node:net'

/**
 * Calls `act` every `ms` of real time, and returns the function that ends this. It does not keep the process alive. The timer is that of a
 * socket which never connects, because fake timers replace all other timers of Node.
 */
export function realInterval(act: () => void, ms: number): () => void {
  const socket = new Socket().setTimeout(ms)
  socket.on('timeout', () => {
    socket.setTimeout(ms)
    act()
  })
  return () => void socket.setTimeout(0)
}
