import { truncateList } from './change-text.js'

const MAX_FRAMES = 8

/** Keeps the first eight digits of each hash and UUID. */
export const shortenIds = (text: string): string =>
  text.replace(/\b([\da-f]{8})(?:[\da-f]{12,}|(?:-[\da-f]{4}){3}-[\da-f]{12})\b/g, '$1…')

/**
 * Truncates each protocol frame of a chunk separately. It cuts the middle, because a statement's parameters are at the end.
 *
 * @param usual - the length that the frames share if the text is still longer than `most`
 */
export function shortenFrames(whole: string, most: number, usual: number): string {
  if (whole.length <= most) return whole
  const text = shortenIds(whole)
  if (text.length <= most) return text
  const frames = truncateList(text.split('; '), MAX_FRAMES)
  const length = Math.max(usual / frames.length, usual / 2)
  const shorten = (frame: string): string =>
    frame.length <= length ? frame : `${frame.slice(0, length * 0.6)} … ${frame.slice(-length * 0.4)}`
  return frames.map(shorten).join('; ')
}
