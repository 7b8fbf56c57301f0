import { truncate } from '../../../engine/input/short-text.js'
import type { RouteAnswers } from '../../../runs/run/traffic.js'

/** Returns the route of a request line, such as `GET /orders/7?all HTTP/1.1`. */
export function routeOf(line: string): string {
  const [method, target] = line.split(' ')
  const parts = target.split(/[?#]/, 1)[0].split('/')
  const path = parts.map((part) => (/\d/.test(part) && !NAME.test(part) ? ':id' : part)).join('/')
  return `${method} ${truncate(path, 100)}`
}

/** Parts of a path that are no identifiers although they contain a digit. */
const NAME = /^(v\d+(\.\d+|(alpha|beta)\d)?|oauth2|2fa|s3|i18n)$/

/** Formats the answers of a route: `200 ×14, 503 ×2, none ×1`. */
export function statusesText({ statuses }: RouteAnswers): string {
  return Object.entries(statuses)
    .map(([status, times]) => `${status} ×${times}`)
    .join(', ')
}
