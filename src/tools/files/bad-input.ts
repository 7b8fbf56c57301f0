import { InputError, findThrowLocation, appendLocation } from '../../engine/input/index.js'
import { errorText } from './error-text.js'

/**
 * Returns whether an error is an InputError of any copy of the class. It compares names, so that printing help does not load
 * the library.
 */
export function isInputError(error: unknown): error is Error {
  return error instanceof Error && error.name === 'InputError'
}

/**
 * Returns an InputError for an error in the user's code or settings that made a run impossible. It keeps the stack of the
 * original error.
 *
 * @param doing - the start of the message: what could not be done
 * @param place - the place of the bad input, such as a file name
 */
export function refused(error: unknown, doing: string, place = ''): InputError {
  if (isInputError(error)) return place === '' ? (error as InputError) : new InputError(place, error.message)
  const sentence = new InputError(
    '',
    appendLocation(`${doing}: ${errorText(error)}`, findThrowLocation(error)),
  )
  if (error instanceof Error && error.stack !== undefined) sentence.stack = error.stack
  return sentence
}

/** Returns a handler that converts errors of the simulation itself to an InputError. Failures of a run are not thrown. */
export function cannotRun(seed: number): (error: unknown) => never {
  return (error) => {
    throw refused(error, `seed ${seed} cannot be run`)
  }
}
