// @ts-nocheck
globalThis.Tickets ??= class Tickets {
  last = 0
}
