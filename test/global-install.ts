// A setup file. Many tests run the command in a folder outside any project, where npx finds only a global installation.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../scripts/entries.mjs'

const prefix = join(root, 'build/npm-prefix')
for (const folder of ['bin', 'lib']) mkdirSync(join(prefix, folder), { recursive: true })
for (const file of ['bin/seedbed', 'seedbed']) writeFileSync(join(prefix, file), '')
process.env.npm_config_prefix = prefix
