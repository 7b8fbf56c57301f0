import type { Check } from 'seedbed'

/** Hides from a check the messages that a server sends to itself. Like calls of its own methods, they promise nothing to others. */
export const betweenNodes = (check: Check): Check => ({
  ...check,
  monitor(run) {
    const monitor = check.monitor(run)
    const [sent, received] = [monitor.sent?.bind(monitor), monitor.received?.bind(monitor)]
    return {
      ...monitor,
      ...(sent && { sent: (message) => (message.from === message.to ? undefined : sent(message)) }),
      ...(received && {
        received: (message) => (message.from === message.to ? undefined : received(message)),
      }),
    }
  },
})
