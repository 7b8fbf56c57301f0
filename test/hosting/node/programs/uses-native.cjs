// Tries to load native code, and goes on without it.
const [file, how] = process.argv.slice(2)
try {
  require(file)
} catch (error) {
  if (how === 'aloud') console.log(error.message)
}
