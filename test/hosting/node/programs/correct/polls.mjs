// A worker without a port. It polls a service, and waits longer after each error.
import { setTimeout as sleep } from 'node:timers/promises'

let pause = 500
for (;;) {
  await sleep(pause)
  try {
    await (await fetch('http://hello:3000/', { signal: AbortSignal.timeout(1000) })).text()
    pause = 500
  } catch {
    pause = Math.min(2 * pause, 8000)
  }
}
