/** Applies the determinism guard to the code of a model. An exploration is synchronous, so it never sees the effects of deferred code. */
import { runSynchronously, type UnsimulatedWork } from '../../engine/kernel/guard/index.js'
import { PlainStyleError } from './plain-style-error.js'

type Advice = Readonly<Record<'deferred' | 'clock' | 'random' | 'other', string>>

const ADVICE_FOR_PROCESSES: Advice = {
  deferred: 'finish the work in the handler, or set a named timer (env.setTimer) and go on in timeout(name)',
  clock: 'ask env.now(), and set a fixed time with the option "now"',
  random: 'draw from env.random(\'…\'), and list the values to explore in the option "random"',
  other: 'use env.send and env.disk',
}

const ADVICE_FOR_MODELS: Advice = {
  deferred: 'make the later work an action of its own, and visit it before successors returns',
  clock: 'keep the time in the state',
  random: 'visit a successor for each possible value',
  other: 'compute everything from the state',
}

function guard<T>(who: string, advice: Advice, code: () => T): T {
  const createError = ({ what, instead }: UnsimulatedWork): Error =>
    new PlainStyleError(who, `it ${what}, which an exploration cannot follow; ${advice[classify(instead)]}`)
  return runSynchronously(code, createError)
}

/** Returns the kind of a problem, given the guard's advice for a simulation. */
function classify(instead: string): keyof Advice {
  if (instead.includes('env.random')) return 'random'
  if (instead.includes('env.now')) return 'clock'
  return /env\.(send|disk)/.test(instead) ? 'other' : 'deferred'
}

/** Runs code of a process. @throws PlainStyleError if it uses a promise, a real timer, the real clock or real randomness */
export const guardProcess = <T>(node: string, code: () => T): T => guard(node, ADVICE_FOR_PROCESSES, code)

/** Runs code that calls the functions of a model. @throws PlainStyleError like `guardProcess` */
export const guardModel = <T>({ name }: { readonly name: string }, code: () => T): T =>
  guard(`the model "${name}"`, ADVICE_FOR_MODELS, code)
