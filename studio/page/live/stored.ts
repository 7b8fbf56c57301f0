/** Stores solutions, progress and the theme in the browser. */
import { given, type Item, itemAddress } from '../address.js'

/** Browsers may refuse storage, for example in private windows. */
export function stored(key: string): string | undefined {
  try {
    return localStorage.getItem(`seedbed ${key}`) ?? undefined
  } catch {
    return undefined
  }
}

/** Returns whether the browser has stored the value. */
export function store(key: string, value: string): boolean {
  try {
    localStorage.setItem(`seedbed ${key}`, value)
    return true
  } catch {
    return false
  }
}

/** Several courses may share a server, and with it the storage. */
export const keyOf = (what: 'progress' | 'solution', item: Item): string =>
  `${what} ${given.course?.title} ${itemAddress(item)}`

export function applyTheme(theme = stored('theme')): void {
  document.documentElement.style.colorScheme = theme ?? ''
}

export function switchTheme(): void {
  const isDark =
    (stored('theme') ?? (matchMedia('(prefers-color-scheme: dark)').matches && 'dark')) === 'dark'
  store('theme', isDark ? 'light' : 'dark')
  applyTheme(isDark ? 'light' : 'dark')
}
