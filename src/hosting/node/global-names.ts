/** The name of a property of the global object. */
export type GlobalName = string | symbol

/** The globals of the modules that members have required from the test's loader. They belong to no member. */
export const requiredNames = new Set<PropertyKey>()

let definitions = 0

/** Call this when a global property is defined with a descriptor. It may not be enumerable, and then only a full listing finds it. */
export function globalDefined(): void {
  definitions++
}

export const countDefinitions = (): number => definitions

/**
 * The names of all global properties at one moment. A full listing takes longer than many events. Listing only the enumerable names and the
 * symbols is four times faster, and is enough to notice a new name: all other names need a definition with a descriptor.
 */
export class GlobalNames {
  readonly all: readonly GlobalName[]
  private readonly enumerable: readonly string[]
  private readonly symbols: readonly symbol[]
  private readonly definitions = definitions

  constructor(private readonly holder: object = globalThis) {
    this.all = Reflect.ownKeys(holder)
    this.enumerable = Object.keys(holder)
    this.symbols = Object.getOwnPropertySymbols(holder)
  }

  /** Returns whether `all` still contains every global name. It may also contain names that were deleted. */
  areComplete(): boolean {
    return (
      this.definitions === definitions &&
      alike(this.enumerable, Object.keys(this.holder)) &&
      alike(this.symbols, Object.getOwnPropertySymbols(this.holder))
    )
  }
}

function alike(one: readonly GlobalName[], other: readonly GlobalName[]): boolean {
  if (one.length !== other.length) return false
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false
  return true
}
