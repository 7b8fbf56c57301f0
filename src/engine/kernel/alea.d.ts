/** Types for seedrandom's Alea generator. It is imported directly, because the package's typed entry point would load Node's `crypto`. */
declare module 'seedrandom/lib/alea.js' {
  export type State = Readonly<Record<'c' | 's0' | 's1' | 's2', number>>
  export default function alea(
    seed: string,
    options: { readonly state: State | true },
  ): (() => number) & { state(): State }
}
