/** Keeps the viewer's moves and position over a reload of the tab. */
import type { Kept } from '../address.js'
import type { Player } from './player.js'

const KEY = 'seedbed position'

interface Position extends Omit<Kept, 'source'> {
  readonly address: string
}

/** Returns the play as it was before a reload, and stores it for the next one. */
export function resume(play: Kept, player: Player): Kept {
  const { href } = location
  try {
    const { address, ...left } = JSON.parse(sessionStorage.getItem(KEY) ?? '{}') as Position
    addEventListener('pagehide', () => {
      // A link to another page of the course also reloads, but has changed the address by then.
      const isKept = player.film !== undefined && location.href === href
      const position = isKept ? { ...player.kept, source: undefined, address: href } : {}
      sessionStorage.setItem(KEY, JSON.stringify(position))
    })
    return address === href ? { ...left, source: play.source } : play
  } catch {
    // The browser refuses storage.
    return play
  }
}
