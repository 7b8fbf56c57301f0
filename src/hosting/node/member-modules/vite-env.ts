import { isInVitest } from '../sandbox.js'
import { getMemberFindings } from './member-mistakes.js'

/** The variables that vitest stores as `'1'` or `''`, and shows as booleans. */
const FLAGS = new Set<unknown>(['PROD', 'DEV', 'SSR'])

/** The `import.meta.env` of one member. As in the test's own modules, it exists only in vitest, where it shows `process.env`. */
export class ViteEnv {
  private env: object | undefined
  private wasMissed = false

  /** @param given - the option `env` of the cluster */
  constructor(private readonly given: NodeJS.ProcessEnv) {}

  addTo(meta: ImportMeta): void {
    if (isInVitest())
      return void Object.defineProperty(meta, 'env', {
        get: () => (this.env ??= this.create()),
        configurable: true,
      })
    // A getter would make `'env' in import.meta` true.
    const get = (_: object, key: PropertyKey): undefined => void (this.wasMissed ||= key === 'env')
    Object.setPrototypeOf(meta, new Proxy(Object.create(null) as object, { get }))
  }

  /** Adds a hint to an uncaught error that may come from the missing object. */
  explain(error: unknown): void {
    if (!this.wasMissed || !(error instanceof TypeError) || !error.message.includes('undefined')) return
    const findings = getMemberFindings()
    if (findings !== undefined)
      findings.errorHint ??=
        'a member has read import.meta.env, which exists only in vitest. Run the test with vitest, or write import.meta.env?.NAME'
  }

  private create(): object {
    const { env } = process
    const isProduction = env.NODE_ENV === 'production'
    const modes = { PROD: isProduction ? '1' : '', DEV: isProduction ? '' : '1' }
    const defaults: NodeJS.ProcessEnv = { MODE: 'test', BASE_URL: '/', SSR: '1', ...modes }
    // The member's own `NODE_ENV` has priority over the flags that it inherits.
    const overrides = (key: string): boolean =>
      key in modes && 'NODE_ENV' in this.given && !(key in this.given)
    for (const [key, value] of Object.entries(defaults)) if (!(key in env) || overrides(key)) env[key] = value
    return new Proxy(env, {
      get: (_, key: string) => (FLAGS.has(key) ? Boolean(env[key]) : env[key]),
      set: (_, key, value) => Reflect.set(env, key, FLAGS.has(key) ? (value ? '1' : '') : value),
    })
  }
}
