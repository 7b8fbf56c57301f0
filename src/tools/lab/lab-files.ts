/** A lab and a solution as texts, which the studio runs in a browser. */
export interface LabFiles {
  /** Each has the positions of the files that it imports. */
  readonly files: readonly {
    readonly name: string
    readonly text: string
    readonly imports: Readonly<Record<string, number>>
  }[]
  /** The positions of the lab and of the solution. */
  readonly lab: number
  readonly solution: number
}
