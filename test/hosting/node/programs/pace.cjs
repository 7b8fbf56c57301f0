/** Turns of Node's loop in which all arrives that is under way between two sockets of this process. */
const TURNS = 20

/** Times that are compared with each other: where a busy machine halts the process for longer than them, it needs a higher pace. */
const paced = (ms) => ms * Number(process.env.PACE ?? 1)

/** After a halt Node runs timers before it looks at its sockets: what was to come in this time comes first all the same. */
const wait = async (ms) => {
  await new Promise((resolve) => setTimeout(resolve, paced(ms)))
  for (let turn = 0; turn < TURNS; turn++) await new Promise((resolve) => setImmediate(resolve))
}

module.exports = { paced, wait }
