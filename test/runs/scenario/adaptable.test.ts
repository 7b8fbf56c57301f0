import { describe, expect, it } from 'vitest'
import { adaptable, adapted, run, scenario, variant, type Env, type ProcessFactory } from 'seedbed'

class Ticker {
  constructor(
    readonly env: Env,
    readonly options: { readonly every: number; readonly name?: string },
  ) {}

  start(): void {
    this.env.note('started', { ...this.options, by: this.constructor.name })
  }
}

class Late extends Ticker {}

interface Classes {
  readonly first?: typeof Ticker
  readonly other?: typeof Ticker
}

const ticker = adaptable(
  'ticker',
  (options: { every: number; name?: string }, ticks: typeof Ticker = Ticker): ProcessFactory =>
    (env: Env) =>
      new ticks(env, options),
  { usual: { every: 10 } },
)

const pair = adaptable(
  'pair',
  (options: { every: number }, { first = Ticker, other = Ticker }: Classes = {}): ProcessFactory =>
    (env: Env) =>
      new (env.id === 'n1' ? first : other)(env, options),
  { classes: ['first', 'other'] },
)

const ticking = (process: (every: number) => ProcessFactory) =>
  scenario({
    name: 'ticking',
    parameters: { every: 50 },
    build: ({ every }) => ({ servers: { count: 2, process: process(every) }, duration: 10, checks: [] }),
  })

async function started(of: ReturnType<typeof ticking>, parameters = {}): Promise<unknown[]> {
  const { trace } = await run(of, { seed: 1, parameters, trace: true })
  return [...trace!]
    .filter(({ kind }) => kind === 'note')
    .map(({ payload }) => (payload as { data: unknown }).data)
}

describe('calling .with() on an adaptable() process factory in a derived scenario', () => {
  const plain = ticking((every) => ticker({ every, name: 'own' }))

  it('replaces the class, and keeps the options derived from scenario parameters', async () => {
    const late = variant(plain, { server: ticker.with(Late) })
    expect(await started(late)).toEqual(Array(2).fill({ every: 50, name: 'own', by: 'Late' }))
    expect(await started(late, { every: 7 })).toEqual(Array(2).fill({ every: 7, name: 'own', by: 'Late' }))
  })

  it('overrides only the given options', async () => {
    const late = variant(plain, { server: ticker.with(Late, { every: 1 }) })
    expect((await started(late, { every: 7 }))[0]).toEqual({ every: 1, name: 'own', by: 'Late' })
  })

  it('changes one of several classes and keeps the others', async () => {
    const of = ticking((every) => pair({ every }, { other: Late }))
    const both = variant(of, { server: pair.with({ first: Late }) })
    expect(await started(both)).toEqual(Array(2).fill({ every: 50, by: 'Late' }))
  })

  it('uses the default options if the scenario has a plain process class', async () => {
    const late = variant(
      ticking(() => class {}),
      { server: ticker.with(Late) },
    )
    expect((await started(late))[0]).toEqual({ every: 10, by: 'Late' })
  })

  it('rejects processes of another adaptable factory, and invalid class arguments', () => {
    expect(() => adapted(pair({ every: 1 }), ticker.with(Late))).toThrow(
      'ticker.with() changes processes made by ticker(), not those made by pair()',
    )
    expect(() => pair.with({ frist: Late } as Classes)).toThrow(
      'pair: "frist" is not the name of a class; did you mean "first"? (allowed: first, other)',
    )
    expect(() => pair.with(Late as Classes)).toThrow(
      /^pair: .* must be an object of classes .*, but got a class/,
    )
    expect(() => ticker.with({} as typeof Ticker)).toThrow(
      'ticker: the argument of with() must be a class, but got {}',
    )
  })
})
