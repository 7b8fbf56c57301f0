/** The content of an element: text, or elements by their names. A list repeats its element. */
export type Xml = string | number | boolean | { readonly [name: string]: Xml | readonly Xml[] | undefined }

const NAMESPACE = 'http://s3.amazonaws.com/doc/2006-03-01/'

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

/** Returns a document as UTF-8, with one byte per character. */
export function documentOf(root: string, content: Xml): string {
  const namespace = root === 'Error' ? '' : ` xmlns="${NAMESPACE}"`
  const text = `<?xml version="1.0" encoding="UTF-8"?>\n<${root}${namespace}>${inner(content)}</${root}>`
  return Buffer.from(text).toString('latin1')
}

function inner(content: Xml): string {
  if (typeof content !== 'object') return String(content).replace(/[&<>"]/g, (sign) => ENTITIES[sign])
  return Object.entries(content)
    .flatMap(([name, value]) => {
      if (value === undefined) return []
      const all = Array.isArray(value) ? (value as readonly Xml[]) : [value as Xml]
      return all.map((one) => `<${name}>${inner(one)}</${name}>`)
    })
    .join('')
}

/** Returns the contents of all elements with this name. */
export function elementsIn(xml: string, name: string): readonly string[] {
  return [...xml.matchAll(new RegExp(`<${name}>([^]*?)</${name}>`, 'g'))].map(([, content]) => content)
}

/** Returns the text of the first element with this name; empty if there is none. */
export function textIn(xml: string, name: string): string {
  const [content = ''] = elementsIn(xml, name)
  const text = Buffer.from(content, 'latin1').toString()
  return text.replace(/&(?:#(\d+)|#x([\da-f]+)|(\w+));/gi, (whole, decimal, hex, entity) => {
    if (decimal !== undefined) return String.fromCodePoint(Number(decimal))
    if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex as string, 16))
    if (entity === 'apos') return "'"
    return Object.keys(ENTITIES).find((sign) => ENTITIES[sign] === `&${entity};`) ?? whole
  })
}

/** Returns a time as lists contain it. S3 keeps whole seconds. */
export const timeOf = (ms: number): string => new Date(ms - (ms % 1000)).toISOString()
