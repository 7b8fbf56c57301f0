import type { Operation } from './operation.js'

/** The traits of a ready factory of processes that matter for its history. */
interface HistoryTraits {
  readonly isOperatorCommand?: (input: unknown) => boolean
  readonly processes?: object
}

/** Returns the function with which one of these factories recognizes the commands of operators, if any declares one. */
export function findOperatorCommandTest(
  ...factories: readonly unknown[]
): HistoryTraits['isOperatorCommand'] {
  for (const factory of factories) {
    const { isOperatorCommand, processes = {} }: HistoryTraits = factory ?? {}
    const found = isOperatorCommand ?? findOperatorCommandTest(...(Object.values(processes) as unknown[]))
    if (found !== undefined) return found
  }
  return undefined
}

/** Returns the field that marks an operation with this input as the command of an operator. */
export const markAsCommand = (input: unknown): Pick<Operation, 'operatorCommand'> => ({
  operatorCommand: (input as { f: string }).f,
})

export const isDataOperation = ({ operatorCommand, input }: Operation<unknown, unknown>): boolean =>
  operatorCommand === undefined || operatorCommand !== (input as { f?: unknown } | null)?.f
