/** The data of the inspector, as plain data. Steps, files and texts are referred to by their indexes. */

/** A line of the user's code. */
export type SourceLocation = readonly [file: number, line: number]

/** A state path, such as `log[3]`, and the index of its new value in `texts`. Without an index, the path was deleted. */
export type InspectedChange = readonly [path: string, text?: number]

export interface Effect {
  /** A label such as `sends vote to n2`. */
  readonly text: string
  /** The index in `texts` of the effect's full content. */
  readonly value?: number | undefined
  /** The step that receives its message. */
  readonly receiver?: number | undefined
  /** The node to which it sends a message that is lost. */
  readonly lostTo?: string | undefined
  /** The call stack in the user's code, innermost frame first. */
  readonly places?: readonly SourceLocation[] | undefined
}

export interface InspectedStep {
  /** The id of its first event. */
  readonly id: number
  readonly at: number
  readonly node: string
  /** A label such as `receives vote from n1`. */
  readonly title: string
  /** The index in `texts` of the full message or request. */
  readonly value?: number | undefined
  /** The step that has sent its message or set its timer. */
  readonly cause?: number | undefined
  /** The node that has sent its message. */
  readonly peer?: string | undefined
  /** The time at which its message was sent, in ms. */
  readonly sentAt?: number | undefined
  /** The source line that its row in the table of steps names. */
  readonly line?: { readonly file: string; readonly line: number } | undefined
  readonly effects: readonly Effect[]
  readonly changes: readonly InspectedChange[]
  /** The state changes made by omitted steps since the node's previous included step. */
  readonly earlier?: readonly InspectedChange[] | undefined
  /** The lines that have assigned fields. */
  readonly assignments: readonly (readonly [...place: SourceLocation, field: string])[]
}

export interface InspectorData {
  /** The steps of all nodes in chronological order. A long run includes only some of them. */
  readonly steps: readonly InspectedStep[]
  readonly texts: readonly string[]
  /** The user's source files. `text` is absent if a file is not embedded. */
  readonly files: readonly { readonly name: string; readonly text?: string | undefined }[]
  /** Whether all changes of fields are known. */
  readonly knowsFields: boolean
}
