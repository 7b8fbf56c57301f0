/** The key of a method that returns what reports display for an object. Classes such as `Durable` use it to show their content, not their fields. */
export const SHOWN_AS = Symbol.for('seedbed.shown-as')

export const shownAs = (value: object): unknown =>
  (value as { [SHOWN_AS]?(): unknown })[SHOWN_AS]?.() ?? value

/** The label under which reports show the value of a `Durable`. */
export const ON_DISK = 'on disk'

/** The property of a `Durable`'s written records that holds its previous value. The first record is the new value, and the others are internal. */
export const VALUE_BEFORE = Symbol.for('seedbed.value-before')
