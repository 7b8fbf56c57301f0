// @ts-nocheck
/** A replicated set. Bug: it is sent only after a write, so a loss can be permanent. */
export function startGossip({ peers, send, onMessage }, buggy) {
  const seen = new Set()
  const broadcast = () => peers.forEach((peer) => send(peer, [...seen]))
  onMessage((ids) => ids.forEach((id) => seen.add(id)))
  if (!buggy) setInterval(broadcast, 500)
  return {
    seen,
    add({ id }) {
      seen.add(id)
      broadcast()
    },
  }
}
