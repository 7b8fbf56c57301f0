import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { faultKinds } from '../../../src/engine/faults/fault.js'
import { root } from '../../../scripts/entries.mjs'
import { listFieldNames } from '../../../src/engine/faults/validate.js'

/** Fields that the pages explain once for all faults, or for a family. */
const shared = ['fault', 'at', 'until', 'from', 'to', 'node']
const lines = ['faults', 'incidents'].flatMap((page) =>
  readFileSync(`${root}/docs/reference/${page}.md`, 'utf8').split('\n'),
)

it.each(faultKinds)('the reference documents the fault "%s" with all of its fields', (kind) => {
  const row = lines.find((line) => line.startsWith(`| \`${kind}\` |`)) ?? ''
  for (const field of listFieldNames(kind).filter((name) => !shared.includes(name)))
    expect(row).toContain(`\`${field}\``)
  expect(row).not.toBe('')
})
