import * as v from 'valibot'
import { type FaultSpec, NODE_FAULT_FIELDS, type NodeFaultBase } from './kind.js'

/** The value of a field of a custom fault. */
export type FieldValue = number | string | boolean

/** A fault of a user-defined kind. It contains its own description, so that plans and traces can be printed without the scenario. */
export interface CustomFault extends NodeFaultBase {
  readonly fault: 'custom'
  /** The `kind` that was passed to `defineFault`. */
  readonly kind: string
  readonly fields?: Readonly<Record<string, FieldValue>>
  /** The description template that was passed to `defineFault` as `describe`. */
  readonly text?: string
}

const PLACEHOLDER = /\{(\w+)\}/g

/** Returns the placeholder names in a template, such as `node` for `{node}`. */
export const findPlaceholders = (text: string): string[] =>
  [...text.matchAll(PLACEHOLDER)].map(([, name]) => name)

export const customFaultSpec: FaultSpec<CustomFault> = {
  fields: {
    ...NODE_FAULT_FIELDS,
    kind: v.string('the kind of one of the customFaults of the scenario'),
    fields: v.optional(v.record(v.string(), v.unknown(), 'an object with the values of the fields')),
    text: v.optional(v.string('a string')),
  },
  describe({ kind, node, fields = {}, text }) {
    const values = new Map(Object.entries({ ...fields, node }))
    if (text !== undefined) {
      const filled = text.replace(PLACEHOLDER, (whole, name: string) => String(values.get(name) ?? whole))
      return findPlaceholders(text).includes('node') ? filled : `${filled} at ${node}`
    }
    const listed = Object.entries(fields).map(([name, value]) => `${name} ${value}`)
    return `${kind} at ${node}${listed.length === 0 ? '' : ` (${listed.join(', ')})`}`
  },
  // Custom faults are drawn and injected from the scenario's definitions; see the folder `custom`.
  draw: () => [],
  inject: () => undefined,
}
