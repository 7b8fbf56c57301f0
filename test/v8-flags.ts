/**
 * V8's options for processes of tests. Most tests run a function only a few times, so V8 optimizes it later, which saves a tenth of the CPU
 * time. Less inlining saves 5 %. Only Node 20 has the first option, and both were measured with it. A larger young generation, collected by
 * one thread, saves another 5 %.
 */
export const V8_FLAGS = [
  ...(process.versions.node.startsWith('20.')
    ? ['--interrupt-budget=600000', '--max-inlined-bytecode-size-cumulative=250']
    : []),
  '--min-semi-space-size=64',
  '--max-semi-space-size=128',
  '--single-threaded-gc',
]
