import type { WorldProperty } from 'seedbed/explore'

/**
 * Makes a property that depends only on the ghost variables. It is computed once for each value, even if many states share it.
 */
export function propertyOfGhosts<G extends object>(
  name: string,
  holds: (ghosts: G) => boolean,
): WorldProperty<G> {
  const judged = new WeakMap<G, boolean>()
  return {
    name,
    holds({ ghosts }) {
      const known = judged.get(ghosts) ?? holds(ghosts)
      judged.set(ghosts, known)
      return known
    },
  }
}

/** Returns whether no two facts contradict each other. */
export function agree<F>(
  facts: readonly F[],
  contradiction: (one: F, other: F) => string | undefined,
): boolean {
  return facts.every((one, i) => facts.every((other, j) => j <= i || contradiction(one, other) === undefined))
}
