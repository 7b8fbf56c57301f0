import { readFileSync } from 'node:fs'
import { format } from 'oxfmt'
import { expect, it } from 'vitest'
import { familyLists } from '../scripts/families.mjs'

it('the generated lists of protocol families are up to date', async () => {
  const style = JSON.parse(readFileSync('.oxfmtrc.json', 'utf8'))
  for (const [file, text] of Object.entries(familyLists()))
    expect((await format(file, text, style)).code, 'run `npm run families`').toBe(readFileSync(file, 'utf8'))
})
