/** Keeps the values of secret variables out of stored failures. */
import { shareAcrossCopies } from '../../engine/input/index.js'
import { type Concealed, concealRecord, revealRecord } from '../secrets/references.js'

type RunInput = { readonly parameters: object; readonly plan: object }
type FailureData = Concealed<
  RunInput & { readonly violation: object; readonly situation?: object | undefined }
>

/** The stored form of each plan and each set of parameters that was revealed. It does not change with the values. */
const storedForms = shareAcrossCopies('stored-forms', new WeakMap<object, object>())

/** Returns the fields that may have secrets. The others are needed to load the scenario. */
const pickData = ({ parameters, plan, violation, situation }: FailureData): FailureData => ({
  parameters,
  plan,
  violation,
  ...(situation && { situation }),
})

/** Returns a failure with references in place of its secrets. */
export const concealFailure = <T extends FailureData>(failure: T): T =>
  failure.variables === undefined ? { ...failure, ...concealRecord(pickData(failure)) } : failure

/**
 * Returns a stored failure with the current values of its variables. Load its scenario first, which may read them from files.
 *
 * @throws InputError naming a variable that the plan or the parameters need, and that is not set
 */
export function revealFailure<T extends FailureData>(stored: T): T {
  const { variables, ...failure } = stored
  if (variables === undefined) return stored
  const revealed = revealRecord({ ...pickData(stored), variables })
  storedForms.set(revealed.parameters, stored.parameters).set(revealed.plan, stored.plan)
  return { ...failure, ...revealed } as T
}

/** Returns the parameters and the plan as a file has them, so that an id stays the same if a secret changes. */
export function getConcealedInput<T extends Concealed<RunInput>>(failure: T): T {
  if (failure.variables !== undefined) return failure
  const { parameters, plan } = failure
  if (storedForms.has(plan) && storedForms.has(parameters))
    return { ...failure, parameters: storedForms.get(parameters), plan: storedForms.get(plan) }
  return { ...failure, ...concealRecord({ parameters, plan }) }
}

/** Returns the variables that a replay needs. The others occur only in messages. */
export function listNeededVariables(failure: Concealed<RunInput>): string[] {
  const { parameters, plan, variables = {} } = getConcealedInput(failure)
  const input = JSON.stringify([parameters, plan], (_, value: unknown) =>
    typeof value === 'bigint' ? 0 : value,
  )
  return Object.keys(variables).filter((id) => input.includes(`\${${id}}`) || input.includes(`\${${id}|`))
}
