import * as v from 'valibot'
import { type FaultRecord, onNode, type OnNode } from './kind.js'

/** The value of a field of a custom fault. */
export type FieldValue = number | string | boolean

/** A fault of a kind that the scenario defines. It contains its own text, so that plans and traces can be described without the scenario. */
export interface CustomFault extends OnNode {
  readonly fault: 'custom'
  /** The `kind` of its definition. */
  readonly kind: string
  readonly fields?: Readonly<Record<string, FieldValue>>
  /** The `describe` of its definition. */
  readonly text?: string
}

const PLACEHOLDER = /\{(\w+)\}/g

/** Returns the names in braces in a text. */
export const placeholdersOf = (text: string): string[] =>
  [...text.matchAll(PLACEHOLDER)].map(([, name]) => name)

export const custom: FaultRecord<CustomFault> = {
  fields: {
    ...onNode,
    kind: v.string('the kind of one of the customFaults of the scenario'),
    fields: v.optional(v.record(v.string(), v.unknown(), 'an object with the values of the fields')),
    text: v.optional(v.string('a string')),
  },
  describe({ kind, node, fields = {}, text }) {
    const values = new Map(Object.entries({ ...fields, node }))
    if (text !== undefined) {
      const filled = text.replace(PLACEHOLDER, (whole, name: string) => String(values.get(name) ?? whole))
      return placeholdersOf(text).includes('node') ? filled : `${filled} at ${node}`
    }
    const listed = Object.entries(fields).map(([name, value]) => `${name} ${value}`)
    return `${kind} at ${node}${listed.length === 0 ? '' : ` (${listed.join(', ')})`}`
  },
  // The definitions of the scenario draw and inject these faults; see the folder `custom`.
  draw: () => [],
  inject: () => undefined,
}
