import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { parseStackFrame } from '../../../src/engine/input/index.js'
import { isOwnCode, findPackageFolder } from '../../../src/engine/kernel/own-code.js'
import { root } from '../../../scripts/entries.mjs'
import { written } from '../node/stand-ins.lab.js'

const PROGRAM = `const fs = require('node:fs'), os = require('node:os'), path = require('node:path')
for (const folder of ['/', '/tmp', '/var/tmp', '/home', '/data', '/root', os.homedir()]) {
  const { ino, nlink } = fs.statSync(folder)
  console.log(folder === '/' ? 'root' : path.basename(folder), fs.readdirSync(folder).join(), ino, nlink)
}
console.log(fs.statSync('/dev/null').ino, fs.statSync(__filename).ino, fs.statSync('..').ino)
console.log(process.cwd(), __dirname, __filename, path.resolve('../uploads'))
for (const folder of [os.homedir() + '/.cache/a', '/var/lib/shop', '/var/tmp/a', '../uploads', __dirname + '/out']) {
  fs.mkdirSync(folder, { recursive: true })
  fs.writeFileSync(folder + '/file', 'text', { flush: true })
}
for (const folder of ['/tmp', '/var', '/home', '/root']) fs.rmSync(folder, { recursive: true })
console.log(fs.readFileSync(fs.realpathSync(__dirname + '/package.json'), 'utf8'))`

/** Runs a project of two folders that lies below `parent`. The working directory is not that of the program. */
async function runBelow(parent: string, name: string) {
  mkdirSync(parent, { recursive: true })
  const top = realpathSync(mkdtempSync(join(parent, 'seedbed-location-')))
  const before = process.cwd()
  onTestFinished(() => rmSync(top, { recursive: true }))
  for (const folder of ['shop', 'tests']) mkdirSync(join(top, name, folder), { recursive: true })
  writeFileSync(join(top, name, 'shop/package.json'), '{}')
  writeFileSync(join(top, name, 'shop/app.cjs'), PROGRAM)
  process.chdir(join(top, name, 'tests'))
  try {
    return await written(pathToFileURL(join(top, name, 'shop/app.cjs')))
  } finally {
    process.chdir(before)
  }
}

it('gives a program the same files, log and digest wherever its project lies', async () => {
  const inTemporary = await runBelow(tmpdir(), 'repository')
  expect(inTemporary.violations).toEqual([])
  expect(inTemporary.lines[1]).toMatch(/^tmp {2}\d+ 2$/)
  expect(inTemporary.lines.slice(-2)).toEqual(['. ../shop ../shop/app.cjs ../uploads', '{}'])
  expect(await runBelow(join(root, 'build'), 'src/my [old] projects (1)')).toEqual(inTemporary)
})

it.each([
  ['    at /home/a (1)/s.mjs:3:7', undefined, '/home/a (1)/s.mjs'],
  ['    at async file:///home/a%20(1)/%5Bb%5D%20%231/s.mjs?v=2:3:7', undefined, '/home/a (1)/[b] #1/s.mjs'],
  ['    at Shop.start [as go] (/home/a (1)/why?/s.cjs:3:7)', 'Shop.start [as go]', '/home/a (1)/why?/s.cjs'],
  ['    at file:///home/100%/s.mjs:3:7', undefined, '/home/100%/s.mjs'],
  ['    at new Shop (C:\\Program Files (x86)\\s.cjs:3:7)', 'new Shop', 'C:/Program Files (x86)/s.cjs'],
])('reads the stack frame %s', (text, call, path) => {
  expect(parseStackFrame(text)).toEqual({ call, path, line: '3' })
})

it('tells its own code from that of a project below a folder named src', () => {
  const folder = findPackageFolder('/home/src/my shop/node_modules/seedbed/dist/index.js')!
  expect(isOwnCode('/home/src/my shop/node_modules/seedbed/dist/node/index.js', folder)).toBe(true)
  expect(isOwnCode('/home/src/my shop/src/app.js', folder)).toBe(false)
})
