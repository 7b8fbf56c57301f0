import crypto from 'node:crypto'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { pathToFileURL } from 'node:url'
import { join } from 'node:path'
import { project } from './modules-project.js'
import { inProgram, written } from './stand-ins.lab.js'

const env = { TZ: 'Asia/Tokyo', LANG: 'de_DE.UTF-8' }

/** Returns the lines that some code prints in a program, 250 ms after its start. */
async function printed(code: string): Promise<readonly string[]> {
  const main = `const early = new Event('a')\nsetTimeout(async () => { ${code} }, 250)`
  const file = pathToFileURL(join(project({ 'main.cjs': main }), 'main.cjs'))
  const { lines, violations } = await written(file, { env, args: ['--port', '80'] })
  expect(violations).toEqual([])
  return lines
}

const format = `new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short' })`
const NOW = '01.01.2030, 09:00'

describe('a program gets its own clock, time zone, language and arguments from', () => {
  it.each([
    [`${format}.format()`, NOW],
    [`[undefined, 0].map(${format}.format).join(' | ')`, `${NOW} | 01.01.1970, 09:00`],
    [`${format}.formatToParts().map(({ value }) => value).join('')`, NOW],
    [`require('node:vm').runInNewContext("${format}.format()")`, NOW],
    [`new (class extends Intl.DateTimeFormat { today() { return this.format() } })().today()`, '1.1.2030'],
    [`(1.5).toLocaleString([]) + ' ' + new Intl.NumberFormat('xx').format(1.5)`, '1,5 1,5'],
    [`new Intl.DisplayNames(undefined, { type: 'region' }).of('FR')`, 'Frankreich'],
    [`globalThis.navigator?.language ?? 'de-DE'`, 'de-DE'],
    [`new Date(new Date('2030-06-30T20:00Z').setYear(99)).toISOString()`, '1999-06-30T20:00:00.000Z'],
    [`new File([], 'a', { lastModified: undefined }).lastModified - Date.now()`, '0'],
    [`[early.timeStamp, new CustomEvent('b').timeStamp, early.constructor === Event].join()`, '0,250,true'],
    [`new PerformanceMark('a').startTime`, '250'],
    [`Performance.prototype.now.call(performance)`, '250'],
    [`require('node:util').parseArgs({ options: { port: { type: 'string' } } }).values.port`, '80'],
  ])('%s', async (expression, result) => {
    expect(await printed(`console.log(${expression})`)).toEqual([result])
  })

  it('Temporal', async ({ skip }) => {
    // Some builds have it only behind this flag, which applies to new contexts.
    setFlagsFromString('--harmony-temporal')
    skip(runInNewContext('typeof Temporal') === 'undefined', 'this Node has no Temporal')
    const code = `[Temporal.Now.instant().epochMilliseconds - Date.now(), Temporal.Now.plainDateTimeISO()].join()`
    expect(await printed(`console.log(require('node:vm').runInNewContext('${code}'))`)).toEqual([
      '0,2030-01-01T09:00:00.25',
    ])
  })
})

it.each([
  ['pkcs8', 'pem'],
  ['pkcs8', 'der'],
  ['sec1', 'pem'],
] as const)('the seed decides a key with a passphrase as %s and %s', async (type, format) => {
  const options = { type, format: format as 'pem', passphrase: 'secret' }
  const exported = (): string[] => {
    const { privateKey } = crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const key = privateKey.export({ ...options, cipher: 'aes-256-cbc' })
    return [Buffer.from(key).toString('hex'), privateKey.export({ format: 'jwk' }).d!]
  }
  const { output } = await inProgram(exported)
  expect((await inProgram(exported)).output).toEqual(output)
  const key = crypto.createPrivateKey({ ...options, key: Buffer.from(output[0], 'hex') })
  expect(key.export({ format: 'jwk' }).d).toBe(output[1])
})

it('a subscriber of a diagnostics channel gets only the messages of its program', async () => {
  const code = `const { channel } = require('node:diagnostics_channel')
    const [own, gone] = [(text) => console.log('own', text), (text) => console.log('gone', text)]
    for (const one of [own, gone]) channel('shared').subscribe(one)
    console.log(channel('shared').unsubscribe(gone), channel('shared').unsubscribe(gone))
    channel('shared').publish('main')
    new (require('node:worker_threads').Worker)("require('node:diagnostics_channel').channel('shared').publish('worker')", { eval: true })`
  for (let run = 0; run < 2; run++) expect(await printed(code)).toEqual(['true false', 'own main'])
})
