/** The key of a method that returns what reports show in place of an object. Users know a ready part by its content, not by its fields. */
export const SHOWN_AS = Symbol.for('seedbed.shown-as')

export const shownAs = (value: object): object => (value as { [SHOWN_AS]?(): object })[SHOWN_AS]?.() ?? value
