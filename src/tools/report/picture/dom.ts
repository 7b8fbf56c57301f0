export { formatInteger, formatMs } from '../html/numbers.js'
export { truncate } from '../../../engine/input/short-text.js'

const SVG_NAMESPACE = 'http://www.w3.org/2000/svg'

type Attributes = Readonly<Record<string, string | number>>

/** Adds an SVG element. Text is inserted as text, never as markup. */
export function addSvg<Name extends keyof SVGElementTagNameMap>(
  parent: Element,
  name: Name,
  attributes: Attributes = {},
  text?: string,
): SVGElementTagNameMap[Name] {
  const element = document.createElementNS(SVG_NAMESPACE, name)
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, String(value))
  if (text !== undefined) element.textContent = text
  parent.appendChild(element)
  return element
}

/** Adds an HTML element. Text is inserted as text, never as markup. */
export function addHtml<Name extends keyof HTMLElementTagNameMap>(
  parent: Element,
  name: Name,
  className = '',
  text?: string,
): HTMLElementTagNameMap[Name] {
  const element = document.createElement(name)
  if (className !== '') element.className = className
  if (text !== undefined) element.textContent = text
  parent.appendChild(element)
  return element
}
