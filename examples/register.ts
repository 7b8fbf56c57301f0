import { callers, Durable, linearizable, nemesis, scenario, seconds, type Env } from 'seedbed'
import { register, type RegisterInput } from 'seedbed/check'

/** A server that stores one value on its disk. */
class Register {
  readonly stored: Durable<unknown>

  constructor(env: Env) {
    this.stored = new Durable(env, 'value', null)
  }

  serve(input: RegisterInput, _from: string, id: string) {
    if (input.f === 'read') return this.stored.value
    // Without `once`, a retry could overwrite a later write.
    return this.stored.once(id, () => this.stored.set(input.value))
  }
}

export default scenario({
  name: 'register',
  summary: 'one server, one value, three clients',
  servers: { count: 1, process: Register },
  clients: callers('n1', {
    request: ({ client, n, random }) =>
      random.chance(0.5) ? { f: 'read' } : { f: 'write', value: `${client}.${n}` },
    requests: 40,
    timeout: 200,
    retries: 2,
  }),
  faults: nemesis(),
  duration: seconds(10),
  checks: [linearizable(register())],
})
