// Runs the packed command again and again in one process, each time with other arguments and in the folder that is named. Loading its modules takes longer than most
// commands that only read and print.
const [, , main] = process.argv
process.setMaxListeners(0)
for (const stream of [process.stdout, process.stderr]) stream.setMaxListeners(0)

/** @typedef {{ args: string[], cwd: string, variables?: Record<string, string> }} Call */

let calls = 0
process.on('message', (/** @type {Call} */ { args, cwd, variables = {} }) => {
  process.chdir(cwd)
  const before = { ...process.env }
  Object.assign(process.env, variables)
  const printed = { stdout: '', stderr: '' }
  for (const name of /** @type {const} */ (['stdout', 'stderr'])) {
    process[name].write = (/** @type {[any, any?, any?]} */ ...[chunk, encoding, written]) => {
      printed[name] += Buffer.from(chunk).toString()
      const done = typeof encoding === 'function' ? encoding : written
      done?.()
      return true
    }
  }
  process.argv.splice(2, Infinity, ...args)
  process.exitCode = 0
  // The query makes the entry run anew; what it imports is loaded once.
  const ended = () => {
    for (const name of Object.keys(variables))
      if (name in before) process.env[name] = before[name]
      else delete process.env[name]
    // Windows cannot delete the working directory of a process.
    process.chdir(import.meta.dirname)
    process.send?.({ code: process.exitCode, ...printed })
  }
  void import(`${main}?${++calls}`).then(ended)
})
