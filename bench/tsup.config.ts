import { defineConfig } from 'tsup'
import { jsoncParserPlugin } from '../scripts/jsonc-parser.mjs'
import { mnemonistPlugin } from '../scripts/mnemonist.mjs'
import { pictureScript } from '../scripts/picture-script.js'
import { raceProgram } from '../scripts/race-program.js'

const usesBuild = process.env.SEEDBED_BENCH_EXTERNAL !== undefined

/** Bundles the benchmark that run.mjs names into one file, with the sources that it measures. */
export default defineConfig({
  outDir: 'build/bench',
  format: 'esm',
  target: 'node20',
  external: [
    '@sinonjs/fake-timers',
    'cli-table3',
    'oxfmt',
    'tsup',
    'typescript',
    ...(usesBuild ? [/^seedbed($|\/)/] : []),
  ],
  noExternal: [...(usesBuild ? [] : [/^seedbed($|\/)/]), /^mnemonist\//, /^@stdlib\//],
  esbuildPlugins: [mnemonistPlugin, jsoncParserPlugin],
  define: { ...pictureScript, ...raceProgram },
})
