import { notSimulated } from '../../src/hosting/server/internal.js'
import { utf8 } from './content.js'

/** The address in a command, or the answer that rejects the command. */
interface Parsed {
  readonly address: string
  readonly error?: string | undefined
}

/** A part of a domain name. Postfix also allows `_`, and characters outside of ASCII. */
const LABEL = /^(?!-)[\w\x80-\xff-]{1,63}(?<!-)$/

/** Splits the arguments of `MAIL` or `RCPT` into the address and the parameters. */
function split(given: string, word: 'FROM' | 'TO'): readonly [string, readonly string[]] | undefined {
  const found = new RegExp(`^${word}: *(?:<([^>]*)>|([^\\s<]+))(.*)$`, 'i').exec(given)
  if (found === null) return undefined
  return [found[1] ?? found[2], found[3].split(' ').filter((parameter) => parameter !== '')]
}

/** Returns whether Postfix accepts an address. It adds its own domain to one without `@`. */
function isValid(address: string): boolean {
  const unquoted = address.replace(/"[^"]*"/g, 'a')
  if (/^-|[,;]/.test(unquoted)) return false
  if (!unquoted.includes('@')) return true
  const domain = unquoted.slice(unquoted.lastIndexOf('@') + 1).replace(/\.$/, '')
  return /^\[.+\]$/.test(domain) || domain.split('.').every((label) => LABEL.test(label))
}

function errorOfParameter(parameter: string): string {
  if (/^(NOTIFY|ORCPT|RET|ENVID)=/i.test(parameter))
    return `555 5.5.4 ${notSimulated('a delivery status notification', 'The notification about a delivery')}`
  return `555 5.5.4 Unsupported option: ${parameter}`
}

/** Parses the arguments of `MAIL`. The address is empty for notifications of mail servers. @param largest - the size limit of a mail, bytes */
export function senderIn(given: string, largest: number): Parsed {
  const [address, parameters = []] = split(given, 'FROM') ?? []
  if (address === undefined) return { address: '', error: '501 5.5.4 Syntax: MAIL FROM:<address>' }
  if (!isValid(address)) return { address, error: '501 5.1.7 Bad sender address syntax' }
  const errors = parameters.map((parameter) => {
    if (/^(BODY=(7BIT|8BITMIME)|SMTPUTF8|AUTH=.*)$/i.test(parameter)) return undefined
    if (!/^SIZE=/i.test(parameter)) return errorOfParameter(parameter)
    const size = parameter.slice('SIZE='.length)
    if (!/^\d+$/.test(size)) return '501 5.5.4 Bad message size syntax'
    return Number(size) > largest ? '552 5.3.4 Message size exceeds fixed limit' : undefined
  })
  return { address: utf8(address), error: errors.find(Boolean) }
}

/** Parses the arguments of `RCPT`. */
export function recipientIn(given: string): Parsed {
  const [address, parameters = []] = split(given, 'TO') ?? []
  if (address === undefined) return { address: '', error: '501 5.5.4 Syntax: RCPT TO:<address>' }
  if (address === '' || !isValid(address)) return { address, error: '501 5.1.3 Bad recipient address syntax' }
  return { address: utf8(address), error: parameters.map(errorOfParameter).at(0) }
}
