/** Renders a leader's replication progress: each follower's name appears in the column of its log index. */
import { escapeHtml } from '../html/escape.js'
import type { ReplicationProgress } from './scene.js'

/** Returns a row of the table of logs. Its first cell has the followers whose index is lower than all of `indexes`. */
export function renderProgressRow(
  { name, followers }: ReplicationProgress,
  indexes: readonly number[],
): string {
  const cell = (some: ReplicationProgress['followers'], hasNumbers = false): string => {
    const text = some.map(({ id, index }) => (hasNumbers ? `${id}:\u00a0${index}` : id)).join(' ')
    return `<td${some.some(({ isChanged }) => isChanged) ? ' class="changed"' : ''}>${escapeHtml(text)}</td>`
  }
  const earlier = followers.filter(({ index }) => index < indexes[0])
  const cells = indexes.map((column) => cell(followers.filter(({ index }) => index === column)))
  return `<tr class="progress"><th scope="row">${escapeHtml(name)}</th>${cell(earlier, indexes[0] > 1)}${cells.join('')}</tr>`
}
