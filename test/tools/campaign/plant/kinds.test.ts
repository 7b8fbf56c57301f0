import { expect, it } from 'vitest'
import { type MutationSwitch, instrumentMutations } from '../../../../src/tools/campaign/plant/switches.js'

/** Returns the wrong code of the mistakes of one kind in the body of a function. */
function mistakes(kind: MutationSwitch['kind'], body: string): (string | undefined)[] {
  const switches: MutationSwitch[] = []
  instrumentMutations('/server.ts', `async function serve() { ${body} }`, switches)
  return switches.filter((one) => one.kind === kind).map(({ after }) => after)
}

it.each([
  ['Math.floor(nodes.length / 2) + 1', ['nodes.length / 2 - 1']],
  ['votes > (peers.length + 1) / 2', ['(peers.length + 1) / 2 - 1']],
  ['(n >> 1) + 1', ['(n >> 1) - 1']],
  ['votes * 2 > nodes.length', ['votes * 2 > nodes.length - 2']],
  ['this.acks.size === 2', ['this.acks.size === 1']],
  ['yes.length < QUORUM', ['yes.length < QUORUM - 1']],
  ['this.majority() <= ++yes', ['this.majority() - 1 <= ++yes']],
  ['timeout / 2', []],
  ['stack.length > 2', []],
  ['this.quorum === undefined', []],
])('quorum mutations of `%s` are %j', (code, wrong) => {
  expect(mistakes('quorum', `return ${code}`)).toEqual(wrong)
})

it.each([
  ['disk.flush()', ['']],
  ['await this.disk?.flush()', ['']],
  ['return disk.flush()', ['undefined']],
  ['return await disk?.flush()', ['undefined']],
  ['later(() => disk.flush())', ['undefined']],
  ['return file.flush().then(answer)', []],
])('mutations that drop the flush in `%s` replace it with %j', (code, wrong) => {
  expect(mistakes('flush', code)).toEqual(wrong)
})

it('mutations are classified as dropped guards, dropped writes or changed constants', () => {
  expect(mistakes('guard', 'if (isOld) return')).toEqual(['false'])
  expect(mistakes('guard', 'if (isNew) apply()')).toEqual(['true'])
  expect(mistakes('write', 'this.term = term; log.push(entry); wait()')).toEqual(['', ''])
  expect(mistakes('constant', 'sleep(500); return last + 1')).toEqual(['sleep(501)'])
})
