import { at, ensure, type Env, run, scenario, services } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { rowTexts } from '../table-text.js'
import { describe, expect, it } from 'vitest'

describe('an Env error that a process catches', () => {
  const full = [at(50).fault('disk-full', { node: 'note' })]
  const damaged = [at(50).fault('corrupt-record', { node: 'note' })]

  it.each<[string, FaultSource[], (env: Env) => unknown]>([
    ['writes notes (refused: the disk is full)', full, ({ disk }) => disk.append('notes', 2)],
    ['writes state (refused: the disk is full)', full, ({ disk }) => disk.replace('state', [2])],
    ['reads notes (refused: record 0 of "notes" does not match', damaged, ({ disk }) => disk.read('notes')],
    ['reads notes (refused: record 0', damaged, ({ disk }) => disk.recover('notes')],
    ['truncates notes (refused: disk.truncate: found -1', [], ({ disk }) => disk.truncate('notes', -1)],
    ['writes notes (refused: only plain data', [], ({ disk }) => disk.append('notes', new Map())],
    ['sends to note (refused: only plain data', [], (env) => env.send('note', { at: new Set() })],
    ['notes seen (refused: only plain data', [], (env) => env.note('seen', new Set())],
  ])('is reported with the attempted operation: "%s"', async (text, faults, attempt) => {
    class Note {
      hasCaught = false
      constructor(private readonly env: Env) {}
      start() {
        this.env.disk.append('notes', 1)
        this.env.disk.flush()
        this.env.setTimer('store', 100)
      }
      timeout() {
        try {
          attempt(this.env)
        } catch {
          this.hasCaught = true
        }
      }
    }
    const checks = [ensure('catches-nothing', ({ note }) => !note.hasCaught)]
    const note = scenario({ name: 'note', servers: services({ note: Note }), faults, duration: 200, checks })
    const options = { seed: 1, outsideModel: true }
    const result = await run(note, { ...options, trace: true })
    expect(rowTexts(result).find((line) => line.includes('timer store'))).toContain(text)
    expect(result.digest).toBe((await run(note, options)).digest)
  })
})
