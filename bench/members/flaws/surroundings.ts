// The transport and the store that the classes of this folder are given. None of these classes imports seedbed.
export interface Surroundings {
  readonly id: string
  readonly peers: readonly string[]
  readonly members: readonly string[]
  readonly send: (to: string, message: unknown) => void
  readonly call: <R>(to: string, request: unknown, options: { timeout: number }) => Promise<R>
  readonly store: { get<T>(key: string): T | undefined; set(key: string, value: unknown): void }
  /** Reports a fact that only the checks need. */
  readonly note: (kind: string, data: unknown) => void
}

export const randomInt = (min: number, max: number): number =>
  min + Math.floor(Math.random() * (max - min + 1))

/** Resolves to the first answers of a majority. Rejects when so many calls have failed that there can be none. */
export function askMajority<R>(
  { call }: Surroundings,
  nodes: readonly string[],
  request: unknown,
): Promise<R[]> {
  const need = (nodes.length >> 1) + 1
  const answers: R[] = []
  let spare = nodes.length - need
  return new Promise((resolve, reject) => {
    for (const node of nodes)
      call<R>(node, request, { timeout: 100 }).then(
        (answer) => answers.push(answer) === need && resolve([...answers]),
        (error: Error) => spare-- === 0 && reject(error),
      )
  })
}
