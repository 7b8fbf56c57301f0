import { InputError, rejectUnknownFields } from '../../engine/input/index.js'

/** Rejects unknown options of programs, members or devices. The error for `failOnExit` names its upgrade step. */
export const rejectUnknownOptions: typeof rejectUnknownFields = (place, given, known) => {
  if ('failOnExit' in Object(given))
    throw new InputError(
      `${place}.failOnExit`,
      'is now the default. Remove it; mayExit: true allows a non-zero exit',
    )
  rejectUnknownFields(place, given, known)
}
