/** The data of the inspector, as plain data. Steps, files and texts are referred to by their indexes. */

/** A line of the user's code. */
export type Place = readonly [file: number, line: number]

/** A part of the state, such as `log[3]`, with its new text. A part without a text no longer exists. */
export type InspectedChange = readonly [path: string, text?: number]

export interface Effect {
  /** A text such as `sends vote to n2`. */
  readonly text: string
  /** Its whole content. */
  readonly value?: number | undefined
  /** The step that receives its message. */
  readonly receiver?: number | undefined
  /** The line that has made the call, and then the lines that have led there. */
  readonly places?: readonly Place[] | undefined
}

export interface InspectedStep {
  /** The id of its first event. */
  readonly id: number
  readonly at: number
  readonly node: string
  /** A text such as `receives vote from n1`. */
  readonly title: string
  /** The whole message or request. */
  readonly value?: number | undefined
  /** The step that has sent its message or set its timer. */
  readonly cause?: number | undefined
  /** The time at which its message was sent, ms. */
  readonly sentAt?: number | undefined
  /** The source line that its row in the table of steps names. */
  readonly line?: { readonly file: string; readonly line: number } | undefined
  readonly effects: readonly Effect[]
  readonly changes: readonly InspectedChange[]
  /** The changes by the omitted steps before it. */
  readonly earlier?: readonly InspectedChange[] | undefined
  /** The lines that have assigned fields. */
  readonly assignments: readonly (readonly [...place: Place, field: string])[]
}

export interface Inspected {
  /** The steps of nodes in the order of time. Those of a long run are incomplete. */
  readonly steps: readonly InspectedStep[]
  readonly texts: readonly string[]
  /** The user's files. One that is left out has no text. */
  readonly files: readonly { readonly name: string; readonly text?: string | undefined }[]
  /** Whether all changes of fields are known. */
  readonly knowsFields: boolean
}
