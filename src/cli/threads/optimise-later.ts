/**
 * Lets the engine of Node 20 wait about nine times longer before it optimises a function. Each thread optimises its own copy of the code, and
 * by default this takes a quarter of the CPU time of a short campaign. Later versions of Node do not have this flag.
 */
export function optimiseLater(): void {
  if (process.versions.node.startsWith('20.'))
    process.getBuiltinModule('node:v8').setFlagsFromString('--interrupt-budget=600000')
}
