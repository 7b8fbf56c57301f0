/** Rules for the options that consensus and commit protocols share. */
import { casRegister, counter, kv, multiRegister, register } from 'seedbed/check'
import * as rule from './option-rules.js'
import type { OptionRule } from './option-rules.js'

/** A number without which the protocol cannot run. Only a numeric string such as "50" gets a warning instead of an error. */
export const workingNumber = (expected: string, isValid: (value: number) => boolean): OptionRule => ({
  ...rule.numberWhere(expected, isValid),
  tolerates: (value) => typeof value === 'string' && isValid(Number(value)),
})

export const interval = workingNumber('a positive number of milliseconds', (ms) => ms > 0 && ms < Infinity)

const isIntervalRange = (value: unknown): boolean => {
  const [min, max] = (value as unknown[]).map(Number)
  return min > 0 && max >= min
}

export const intervalRange: OptionRule = {
  ...rule.timeRange,
  expected: 'an array [min, max] of milliseconds with 0 < min <= max',
  accepts: (value) => rule.timeRange.accepts(value) && isIntervalRange(value),
  tolerates: (value) => rule.timeRange.tolerates!(value) && isIntervalRange(value),
}

export const finiteInteger = (min: number): OptionRule =>
  rule.strict(
    rule.numberWhere(`an integer of at least ${min}`, (value) => Number.isInteger(value) && value >= min),
  )

/** A function that can be called without `new`. Only a class has a read-only prototype. */
export const creatorOf = (what: string): OptionRule => ({
  expected: `a function that returns a new ${what}`,
  accepts: (value) =>
    typeof value === 'function' && Object.getOwnPropertyDescriptor(value, 'prototype')?.writable !== false,
  suggest: (value) => (typeof value === 'function' ? `Use () => new ${value.name}().` : undefined),
})

export const MODEL_HINT =
  'The models of seedbed/check are for linearizable(). Import state machines such as kv from seedbed/protocols/state-machines.'

// The function is not called here, because an application may keep each state machine that it creates.
const MODELS: readonly unknown[] = [kv, counter, register, casRegister, multiRegister]
const machineCreator = creatorOf('state machine')

const stateMachine: OptionRule = rule.required({
  ...machineCreator,
  accepts: (value) => machineCreator.accepts(value) && !MODELS.includes(value),
  suggest: (value) =>
    MODELS.includes(value)
      ? MODEL_HINT
      : (machineCreator.suggest!(value) ?? 'For example: { stateMachine: kv }.'),
})

export const LOG_SERVER_RULES = {
  stateMachine,
  electionTimeout: intervalRange,
  heartbeat: interval,
  snapshotThreshold: finiteInteger(0),
  maxMessageBytes: finiteInteger(1000),
  members: rule.strict(rule.integer(1)),
}

export const LOG_CLIENT_RULES = { retry: rule.timeRange, timeout: rule.milliseconds }

export const REGISTER_CLIENT_RULES = {
  retry: rule.orNull(rule.milliseconds),
  timeout: rule.orNull(rule.milliseconds),
}
