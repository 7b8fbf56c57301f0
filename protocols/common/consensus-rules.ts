/** Rules for the options that consensus and replication protocols share. */
import { casRegister, counter, kv, multiRegister, register } from 'seedbed/check'
import { finiteInteger, intervalRange, positiveTime, retryRange } from './number-limits.js'
import * as rule from './option-rules.js'
import type { OptionRule } from './option-rules.js'

export const MODEL_HINT =
  'The models of seedbed/check are for linearizable(). Import state machines such as kv from seedbed/protocols/state-machines.'

// The function is not called here, because an application may keep each state machine that it creates.
const MODELS: readonly unknown[] = [kv, counter, register, casRegister, multiRegister]
const machineCreator = rule.creatorOf('state machine')

export const STATE_MACHINE_RULE: OptionRule = {
  ...machineCreator,
  accepts: (value) => machineCreator.accepts(value) && !MODELS.includes(value),
  suggest: (value) =>
    MODELS.includes(value)
      ? MODEL_HINT
      : (machineCreator.suggest!(value) ?? 'For example: { stateMachine: kv }.'),
}

export const LOG_SERVER_RULES = {
  stateMachine: rule.required(STATE_MACHINE_RULE),
  electionTimeout: intervalRange,
  heartbeat: positiveTime,
  snapshotThreshold: finiteInteger(0),
  maxMessageBytes: finiteInteger(1000),
  members: rule.integer(1),
}

export const LOG_CLIENT_RULES = { retry: retryRange, timeout: positiveTime }

export const REGISTER_CLIENT_RULES = {
  retry: rule.orNull(positiveTime),
  timeout: rule.orNull(positiveTime),
}

/** The rules for the options that `zab` and `zookeeper` share. */
export const ZAB_RULES = {
  tickTime: positiveTime,
  initLimit: finiteInteger(1),
  syncLimit: finiteInteger(1),
  finalizeWait: positiveTime,
  snapshotThreshold: finiteInteger(0),
  receiveWindow: finiteInteger(0),
}
