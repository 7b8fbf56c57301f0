/** The key of a method that returns what reports display for an object. Classes such as `Durable` use it to show their content, not their fields. */
export const DISPLAY_VALUE = Symbol.for('seedbed.shown-as')

export const getDisplayValue = (value: object): unknown =>
  (value as { [DISPLAY_VALUE]?(): unknown })[DISPLAY_VALUE]?.() ?? value

/** The label under which reports show the persisted value of a `Durable` (a variable that is stored on disk). */
export const ON_DISK_LABEL = 'on disk'

/** The key under which `Durable` attaches its previous value to the array of records that it writes. The new value is the first record. */
export const PREVIOUS_VALUE_KEY = Symbol.for('seedbed.value-before')
