/** The key of a method that returns what reports display for an object. Classes such as `Durable` use it to show their content, not their fields. */
export const DISPLAY_VALUE = Symbol.for('seedbed.shown-as')

export const getDisplayValue = (value: object): unknown =>
  (value as { [DISPLAY_VALUE]?(): unknown })[DISPLAY_VALUE]?.() ?? value

/** The label under which reports show the value of a `Durable`. */
export const ON_DISK_LABEL = 'on disk'

/** The property of a `Durable`'s written records that holds its previous value. The first record is the new value, and the others are internal. */
export const PREVIOUS_VALUE_KEY = Symbol.for('seedbed.value-before')
