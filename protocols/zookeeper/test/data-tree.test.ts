import { describe, expect, it } from 'vitest'
import type { NodeChange } from 'seedbed/protocols/zookeeper'
import { DataTree } from '../data-tree.js'
import type { WriteOperation } from '../operations.js'

/** Returns a tree with one open session. */
function treeWithSession() {
  const tree = new DataTree()
  const session = (tree.apply({ f: 'createSession', timeout: 100 }) as { value: number }).value
  const write = (operation: WriteOperation) => tree.apply({ f: 'write', session, operation })
  return { tree, session, write }
}

const create = (path: string, flags: object = {}): NodeChange => ({ f: 'create', path, data: 1, ...flags })

describe('DataTree', () => {
  it('never reuses the number of a sequential node', () => {
    const { write } = treeWithSession()
    write(create('/queue'))
    const first = write(create('/queue/a-', { sequential: true }))
    write({ f: 'delete', path: '/queue/a-0000000000', version: -1 })
    const second = write(create('/queue/a-', { sequential: true }))
    expect([first, second]).toEqual([{ value: '/queue/a-0000000000' }, { value: '/queue/a-0000000002' }])
  })

  it('refuses a change with a wrong version', () => {
    const { tree, write } = treeWithSession()
    write(create('/a'))
    write({ f: 'setData', path: '/a', data: 2, version: 0 })
    expect(write({ f: 'setData', path: '/a', data: 3, version: 0 })).toEqual({ error: 'BadVersion' })
    expect(tree.read({ f: 'getData', path: '/a', watch: false })).toMatchObject({ value: { data: 2 } })
  })

  it('carries out all changes of a multi or none, and then reports no events', () => {
    const { tree, write } = treeWithSession()
    const changes = [create('/a'), create('/missing/b')]
    expect(write({ f: 'multi', changes })).toEqual({ error: 'NoNode' })
    expect(tree.childrenOf('/')).toEqual([])
    expect(tree.events).toEqual([])
  })

  it('deletes only the ephemeral nodes when their session ends', () => {
    const { tree, write } = treeWithSession()
    write(create('/stays'))
    write(create('/goes', { ephemeral: true }))
    expect(write(create('/goes/child'))).toEqual({ error: 'NoChildrenForEphemerals' })
    write({ f: 'closeSession' })
    expect(tree.childrenOf('/')).toEqual(['stays'])
  })

  it('is the same after a restore from a snapshot', () => {
    const { tree, write } = treeWithSession()
    write(create('/a', { ephemeral: true }))
    const copy = new DataTree()
    copy.restore(JSON.parse(JSON.stringify(tree.snapshot())))
    const end = { f: 'write', session: 1, operation: { f: 'closeSession' } } as const
    for (const one of [tree, copy]) one.apply(end)
    expect(copy.snapshot()).toEqual(tree.snapshot())
    expect(copy.childrenOf('/')).toEqual([])
  })
})
