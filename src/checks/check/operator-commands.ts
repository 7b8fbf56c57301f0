/** Keeps the commands of operators, such as membership changes, away from the checks of data. */
import { isBug } from '../../engine/kernel/error-message.js'
import type { Operation } from '../history/operation.js'
import { isDataOperation } from '../history/command-marks.js'
import { assertHistory } from './assert-history.js'
import { isModelError, listNextStates, type Model } from './model.js'

/** Validates a history like `assertHistory`, and returns it without the commands of operators. */
export function selectDataOperations<T extends Operation>(
  history: readonly T[],
  options?: Parameters<typeof assertHistory>[1],
): readonly T[] {
  assertHistory(history, options)
  return history.filter(isDataOperation)
}

/**
 * Returns a history without the commands of operators that the model does not know. A model may describe the members too, so it keeps
 * each kind of command unless it throws for all commands of that kind, as for an invented one. A step that returns `undefined` may be
 * a real violation.
 */
export function dropUnknownCommands<T extends Operation>(history: readonly T[], model: Model): readonly T[] {
  const getKind = ({ input }: Operation<{ f?: unknown }>): unknown => input.f
  const known = new Set(history.filter((one) => !isDataOperation(one) && knows(model, one)).map(getKind))
  return history.filter((one) => isDataOperation(one) || known.has(getKind(one)))
}

function knows(model: Model, { input }: Operation<{ readonly f: string }>): boolean {
  const refusal = findRefusal(model, input)
  // The same length keeps the layout of a message that prints the input.
  const invented = 'z'.repeat(input.f.length)
  // Another error than that for an invented command rejects this one on purpose.
  return (
    refusal === undefined ||
    refusal !== findRefusal(model, { ...input, f: invented })?.replaceAll(invented, input.f)
  )
}

function findRefusal(model: Model, input: unknown): string | undefined {
  try {
    listNextStates(model, model.init(), input, undefined)
    return undefined
  } catch (error) {
    // A mistake in the model must still be reported.
    return isBug(error) || isModelError(error) ? undefined : String(error)
  }
}
