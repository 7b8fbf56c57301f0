import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import { join } from 'node:path'
import { getSystemErrorMap, getSystemErrorName } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { SYSTEM_ERRORS } from '../../../src/hosting/machine/errors.js'
import { withCommittedLineEnds } from '../../../src/hosting/machine/host/checkout.js'
import { onHost, onMachine } from '../../../src/tools/system/paths.js'
import {
  ERROR_NUMBERS,
  FILE_CONSTANTS,
  IS_LIKE_HOST,
  SIGNAL_NUMBERS,
} from '../../../src/hosting/machine/linux.js'
import { libuvBinding } from '../../../src/hosting/node/tcp/internals.js'

it.each([
  ['C:\\a student\\app.js', '/C:/a student/app.js'],
  ['D:\\', '/D:'],
  ['\\\\server\\share\\app.js', '/UNC/server/share/app.js'],
  ['node:fs', 'node:fs'],
])('%s of Windows is %s on the machine', (host, machine) => {
  expect([onMachine(host, true), onMachine(machine, true)]).toEqual([machine, machine])
  expect([onHost(machine, true), onHost(host, true)]).toEqual([host, host])
  expect([onMachine(host, false), onHost(machine, false)]).toEqual([host, machine])
})

it.each(['c:/a', '/c:/a', '\\\\?\\C:\\a'])('%s is another spelling of a path', (file) => {
  expect(onMachine(file, true)).toBe('/C:/a')
})

it('has the constants of Linux', ({ skip }) => {
  skip(!IS_LIKE_HOST, 'needs Linux on x86-64')
  expect([FILE_CONSTANTS, ERROR_NUMBERS, SIGNAL_NUMBERS]).toEqual([
    fs.constants,
    os.constants.errno,
    os.constants.signals,
  ])
  expect(SYSTEM_ERRORS).toEqual(getSystemErrorMap())
})

it('finds the table in which Node looks up errors', () => {
  getSystemErrorName(-1)
  expect(libuvBinding().errmap).toEqual(getSystemErrorMap())
})

it('restores only the line ends that differ from a checkout on Linux', ({ skip }) => {
  skip(spawnSync('git', ['--version']).status !== 0, 'needs git')
  const cwd = fs.mkdtempSync(join(os.tmpdir(), 'seedbed-checkout-'))
  onTestFinished(() => fs.rmSync(cwd, { recursive: true }))
  const committed = {
    converted: 'converted\n',
    crlf: 'crlf\r\n',
    'a.eml': 'a.eml\r\n',
    '.gitattributes': '*.eml text eol=crlf\n',
  }
  for (const [name, text] of Object.entries(committed)) fs.writeFileSync(join(cwd, name), text)
  for (const args of [['init'], ['-c', 'core.autocrlf=false', 'add', '.']])
    execFileSync('git', args, { cwd, stdio: 'ignore' })
  const seen = ['converted', 'crlf', 'a.eml', 'untracked'].map((name) => {
    fs.writeFileSync(join(cwd, name), `${name}\r\n`)
    return withCommittedLineEnds(join(cwd, name))?.toString()
  })
  expect(seen).toEqual(['converted\n', undefined, undefined, undefined])
})
