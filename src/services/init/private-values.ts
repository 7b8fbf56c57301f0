import escapeStringRegexp from 'escape-string-regexp'
import { PLACEHOLDER, withoutSecret } from './env-files.js'

const REFERENCE = /\$\{([\w.-]+)\}/g

/** Returns the texts that replace a value, and the pieces into which a shell may have split it. Options, short numbers and short pieces are no secrets. */
function textsFor(value: string, reference: string): (readonly [string, string])[] {
  const pieces = value
    .split(/[\s#&;|<>()'"`$\\]/)
    .filter((piece) => !/^(-[a-z-]+|\d{0,5}|.{0,3})$/.test(piece))
  const isCut = (piece: string): boolean => value.startsWith(piece) && !/\s/.test(value)
  return [
    ...pieces.map((piece) => [piece, isCut(piece) ? reference : PLACEHOLDER] as const),
    [value, reference],
  ]
}

/** The values of private files that a scenario must not contain. It refers to them as `${NAME}`, and reads them with `valuesFrom` when it runs. */
export class PrivateValues {
  private readonly all = new Map<string, { readonly value: string; readonly file: string }>()

  /** Keeps a value, unless it is no secret or its name has another value. Returns whether `${NAME}` now stands for it. */
  add(name: string, value: string, file: string): boolean {
    if (!this.all.has(name) && withoutSecret(name, value) !== value) this.all.set(name, { value, file })
    return this.all.get(name)?.value === value
  }

  /** Returns the text that stands for the value of a variable. */
  reference(name: string, value: string): string {
    if (this.all.get(name)?.value === value) return `\${${name}}`
    // Two included projects may give one name two values.
    return this.all.has(name) ? withoutSecret(name, value) : value
  }

  /** Returns a text with references in place of the values of these variables. A short value counts only as a whole word. */
  hidden(text: string, names: readonly string[]): string {
    const used = [...this.all].filter(([name]) => names.includes(name))
    const texts = new Map(used.flatMap(([name, { value }]) => textsFor(value, `\${${name}}`)))
    const patterns = [...texts.keys()]
      .sort((a, b) => b.length - a.length)
      .map((value) => {
        const literal = escapeStringRegexp(value)
        return value.length < 6 ? `(?<![a-zA-Z\\d])${literal}(?![a-zA-Z\\d])` : literal
      })
    return texts.size === 0
      ? text
      : text.replace(new RegExp(patterns.join('|'), 'g'), (found) => texts.get(found)!)
  }

  /** Returns a text with the harmless parts of the values in place of its references. */
  masked(text: string): string {
    return text.replace(REFERENCE, (whole, name: string) =>
      this.all.has(name) ? withoutSecret(name, this.all.get(name)!.value) : whole,
    )
  }

  /** Returns the files to which a text refers. The first one is that of the project, because values of the others may refer to it. */
  filesFor(text: string): string[] {
    const files = [...text.matchAll(REFERENCE)].flatMap(([, name]) => this.all.get(name)?.file ?? [])
    const [first] = this.all.values()
    return files.length === 0 ? [] : [...new Set([first.file, ...files])]
  }
}
