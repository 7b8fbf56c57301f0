import * as v from 'valibot'
import type { SettingValue } from '../../kernel/index.js'
import { type FaultSpec, formatPercent, rateSchema, SPAN_FIELDS, type FaultSpan } from './kind.js'

/**
 * A plan entry for a randomised choice of a process: the `value` of a `setting`, or the `probability` with which `rarely` returns true. It
 * is not a real fault. It applies from the start of the run, and its times have no effect.
 */
export interface SettingFault extends FaultSpan {
  readonly fault: 'setting'
  readonly name: string
  readonly value?: SettingValue
  readonly probability?: number
  /** A setting concerns no links. These fields let code treat all faults without a node alike. */
  readonly from?: never
  readonly to?: never
}

/** The names of the settings that control goroutine delays in Go programs. Each delay point is named `path`, followed by its source line. */
export const GOROUTINE_DELAYS = { longest: 'longest delay of a goroutine, ms', path: 'delay the goroutine' }

/** The check name of `seedbed go test`, and the possible maximum delays at one source line, ms. */
export const GO_TEST = { check: 'go-test', limits: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000] }

/** Returns the name of the setting for goroutine delays at a location such as `before raft.go:12`. */
export const toDelaySettingName = (place: string): string => `longest delay ${place}, ms`

/** Extracts the source location from the name of a goroutine delay setting. */
export const getDelayLocation = ({ name }: SettingFault): string => name.replace(/^longest delay |, ms$/g, '')

/** Returns the longest delay that no program with this interval of periodic work should notice, ms. A busy machine causes delays of 20 ms. */
export const getHarmlessDelay = (period: number): number => Math.min(Math.ceil(period / 10), 20)

/** A delay of a goroutine in a test. */
export interface GoDelay {
  /** The source location of the delay, such as `before raft.go:12`. */
  readonly place: string
  /** The start time of the delay, ms. The field `ms` is its duration. */
  readonly at: number
  readonly ms: number
}

/** The details of a violation of the check `go-test`. */
export interface GoTestDetails {
  /** The test's output with all delays, and the part of it around the failure. */
  readonly log: readonly string[]
  readonly excerpt: readonly string[]
  /** The delays before the failure. */
  readonly delays: readonly GoDelay[]
}

export const settingSpec: FaultSpec<SettingFault> = {
  fields: {
    ...SPAN_FIELDS,
    name: v.pipe(v.string('the name of a setting'), v.nonEmpty('the name of a setting')),
    value: v.optional(v.union([v.number(), v.string(), v.boolean()], 'a number, a string, true or false')),
    probability: v.optional(rateSchema),
  },
  describe: ({ name, value, probability = 0 }) =>
    value === undefined
      ? `take the rare path "${name}" in ${formatPercent(probability)} of the cases`
      : `set "${name}" to ${JSON.stringify(value)}`,
  // Processes define the settings, and read them from `Settings`.
  draw: () => [],
  inject: () => undefined,
}
