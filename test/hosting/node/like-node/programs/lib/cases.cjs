const { isNativeError } = require('node:util').types

/**
 * Runs cases one after the other, and prints what each prints under its title.
 *
 * @param {Record<string, () => unknown>} all
 */
async function cases(all) {
  // Some things that a program waits for do not keep it running.
  const running = setInterval(() => {}, 10_000)
  for (const [title, act] of Object.entries(all)) {
    console.log(`# ${title}`)
    try {
      await act()
    } catch (error) {
      console.log('throws', described(error))
    }
  }
  clearInterval(running)
  console.log('# end')
}

const details = ['errno', 'syscall', 'address', 'hostname', 'path', 'dest']

/** Returns what programs can tell of an error: classes, name, code, message, and the fields that Node adds. */
function described(error) {
  // One of another context of node:vm is an error, too.
  if (!(error instanceof Error) && !isNativeError(error)) return error
  const { name, code, message, cause } = error
  const fields = details.filter((key) => key in error).map((key) => `${key}=${error[key]}`)
  const kind = error.constructor.name === name ? name : `${error.constructor.name} named ${name}`
  const because = cause === undefined ? [] : [`because of: ${described(cause)}`]
  return [kind, code ?? 'no code', JSON.stringify(message), ...fields, ...because].join(' ')
}

/** Returns what `act` gives, or describes what it throws. */
function outcome(act) {
  try {
    const result = act()
    return result instanceof Promise ? result.catch(described) : result
  } catch (error) {
    return described(error)
  }
}

/** Prints what each of several calls gives, by the text of the call. */
async function each(calls) {
  for (const [title, act] of Object.entries(calls)) console.log(`${title}:`, await outcome(act))
}

const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

module.exports = { cases, described, each, outcome, wait }
