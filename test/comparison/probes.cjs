// The part of the comparison suite that runs inside the client program, both in a simulation and in plain Node.

/** The words by which every server says that it lacks a feature. */
const REFUSAL = /not simulated by seedbed/

/**
 * @template Context
 * @typedef {object} Probe
 * @property {(context: Context) => unknown} run Returns the answer, which is compared as JSON.
 * @property {number} [seconds] The time after which the answer is `NO ANSWER`. Default: 15.
 * @property {unknown[] | ((answer: any) => boolean)} [allowed] All answers that the real server can give, where it promises no order or atomicity.
 * @property {boolean} [sometimes] Whether at least one seed must give the recorded answer.
 */

/** The first refusal that the current probe has met. @type {string | undefined} */
let refusal

/** @param {number} ms */
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

/**
 * Returns an error or a text unchanged, and notes if it is a refusal. A probe calls it before it reduces an error to a code.
 *
 * @template T
 * @param {T} seen
 */
function noted(seen) {
  const text = String(/** @type {{ message?: string } | undefined} */ (seen)?.message ?? seen)
  if (REFUSAL.test(text)) refusal ??= text
  return seen
}

/** @param {unknown} value */
const json = (value) =>
  JSON.stringify(value, (_, /** @type {unknown} */ part) => (typeof part === 'bigint' ? `${part}n` : part)) ??
  'null'

/**
 * Runs the probes one after another, prints a line for each, and ends the process.
 *
 * @template Context
 * @param {Record<string, Probe<Context> | Probe<Context>['run']>} all
 * @param {object} [hooks]
 * @param {(unique: string) => Context | Promise<Context>} [hooks.before] Creates the argument of a probe. `unique` has lower-case letters, digits and `-`, and differs for each probe of a server.
 * @param {(context: Context) => unknown} [hooks.after] Cleans up.
 * @param {(error: any) => unknown} [hooks.show] Returns the part of a thrown error that is compared. Default: its code, or else its message.
 */
function probes(all, { before, after, show = codeOf } = {}) {
  const only = new RegExp(process.env.PROBES_ONLY ?? '')
  const runAll = async () => {
    for (const [index, [name, given]] of Object.entries(all).entries()) {
      const { run, seconds = 15, allowed, sometimes } = typeof given === 'function' ? { run: given } : given
      const varies = allowed !== undefined || sometimes === true
      if (!only.test(name) || (process.env.PROBES_VARYING && !varies)) continue
      refusal = undefined
      let answer, timer, context
      try {
        context = await before?.(`${process.env.PROBES_TOPIC}-${index}`)
        const late = new Promise((resolve) => (timer = setTimeout(resolve, seconds * 1000, 'NO ANSWER')))
        answer = json(await Promise.race([run(/** @type {Context} */ (context)), late]))
      } catch (error) {
        answer = json(`ERROR ${String(show(noted(error)))}`)
      }
      clearTimeout(timer)
      noted(answer)
      const isAllowed = Array.isArray(allowed)
        ? allowed.map(json).includes(answer)
        : allowed && accepts(allowed, answer)
      console.log(`PROBE ${JSON.stringify({ name, answer, refusal, isAllowed, sometimes })}`)
      try {
        await after?.(/** @type {Context} */ (context))
      } catch {
        // A probe may have closed what `after` closes.
      }
    }
    console.log('PROBES END')
    // Gives a pipe the time to take the last lines.
    await sleep(100)
    process.exit(0)
  }
  void runAll()
}

/** @param {{ code?: unknown, message?: string }} error */
const codeOf = (error) => error.code ?? error.message

/** @param {(answer: unknown) => boolean} allowed @param {string} answer */
function accepts(allowed, answer) {
  try {
    return allowed(JSON.parse(answer))
  } catch {
    return false
  }
}

module.exports = { noted, probes, sleep }
