import { truncateList } from './change-text.js'

const MAX_FRAMES = 8

/**
 * Truncates each protocol frame of a chunk separately. It cuts the middle, because a statement's parameters are at the end.
 *
 * @param usual - the length that the frames share if the text is longer than `most`
 */
export function shortenFrames(text: string, most: number, usual: number): string {
  if (text.length <= most) return text
  const frames = truncateList(text.split('; '), MAX_FRAMES)
  const length = Math.max(usual / frames.length, usual / 2)
  const shorten = (frame: string): string =>
    frame.length <= length ? frame : `${frame.slice(0, length * 0.6)} … ${frame.slice(-length * 0.4)}`
  return frames.map(shorten).join('; ')
}
