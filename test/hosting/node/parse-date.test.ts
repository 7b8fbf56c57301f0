import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { afterEach, expect, it, vi } from 'vitest'
import { written } from './stand-ins.lab.js'

const file = new URL('programs/spells-dates.cjs', import.meta.url)
const COUNT = process.env.SPELLINGS ?? '1500'

afterEach(() => vi.unstubAllEnvs())

it.for([
  ['UTC', 'America/New_York'],
  ['Europe/Berlin', 'UTC'],
  ['America/New_York', 'Etc/GMT-2'],
  ['America/St_Johns', 'Europe/Berlin'],
  ['Australia/Lord_Howe', 'Asia/Kolkata'],
  ['Asia/Kathmandu', 'America/Los_Angeles'],
  ['GMT+2', 'Pacific/Apia'],
  ['JST-9', 'UTC'],
])('a program with TZ=%s reads dates as plain Node does, on a host in %s', async ([TZ, host]) => {
  const env = { TZ, COUNT, SEED: String(TZ.length * host.length) }
  const printed = execFileSync(process.execPath, [fileURLToPath(file)], { env, maxBuffer: 1e8 })
  const plain = String(printed).trimEnd().split('\n')
  vi.stubEnv('TZ', host)
  const { lines, violations } = await written(file, { env })
  expect(violations).toEqual([])
  expect(
    plain.flatMap((line, i) => (line === lines[i] ? [] : `${line}, not ${lines[i]}`)).slice(0, 9),
  ).toEqual([])
  expect(plain.filter((line) => !line.endsWith('NaN')).length).toBeGreaterThan(plain.length / 5)
})
