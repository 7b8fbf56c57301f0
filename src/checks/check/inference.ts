/** Types by which a check that is written inside `scenario({ … })` learns the types of the nodes. None of them exists at run time. */

/**
 * The return type of a signature that cannot be called. If any generic signature of a function returns a function, the compiler checks its calls
 * after the other arguments of the surrounding call. By then it has inferred `servers`, and the expected type of the check carries them.
 * The fields make the signature compatible with the implementations, which return checks or goals.
 */
export interface DeferredCall extends Record<'name' | 'monitor', never> {
  (): never
}

/** More parameters than any real call has arguments, so that error messages omit the signature. */
export type NoCall = [never, never, never, never, never]

/**
 * In a return type, infers `T` from the field `K` of the type that the scenario expects. It then resolves to `unknown`, so that all checks have
 * the same type.
 */
export type FromScenario<K extends string, T> = [T] extends [never] ? Record<K, T> : unknown

/** The processes of servers whose types are not known, by name. */
export type UntypedServers = Readonly<Record<string, any>>
