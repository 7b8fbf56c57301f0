import { ensure, run, scenario } from 'seedbed'
import { expect, it } from 'vitest'

function WithMethod(env) {
  this.id = env.id
}
WithMethod.prototype.start = function () {}

function WithParent(env) {
  WithMethod.call(this, env)
}
Object.setPrototypeOf(WithParent.prototype, WithMethod.prototype)

// Babel fixes the prototype of each class.
function WithFields(env) {
  this.id = env.id
}
Object.defineProperty(WithFields, 'prototype', { writable: false })

function factory(env) {
  return { id: new.target ? 'constructed' : env.id }
}

it.each([WithMethod, WithParent, WithFields, factory])(
  'the ES5-style constructor or factory %o can create a process',
  async (process) => {
    const checks = [ensure('has-id', ({ n1 }) => n1.id === 'n1')]
    const { violations } = await run(
      scenario({ name: 'es5', servers: { count: 1, process }, duration: 1, checks }),
      { seed: 0 },
    )
    expect(violations).toEqual([])
  },
)
