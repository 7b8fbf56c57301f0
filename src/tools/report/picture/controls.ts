import type { Story } from '../html/story-data.js'
import { html } from './dom.js'

const ACTIONS = {
  left: '←',
  right: '→',
  in: '+',
  out: '−',
  all: 'whole run',
  focus: 'violation',
} as const

const NAMES: Partial<Record<Action, string>> = {
  left: 'earlier',
  right: 'later',
  in: 'zoom in',
  out: 'zoom out',
}

export type Action = keyof typeof ACTIONS

export const KEYS: Readonly<Record<string, Action>> = {
  ArrowLeft: 'left',
  ArrowRight: 'right',
  '+': 'in',
  '=': 'in',
  '-': 'out',
  '0': 'all',
}

/**
 * Adds the buttons above the diagram, and returns the element for the visible period.
 *
 * @param rescale - switches between a linear scale and one that shortens quiet time
 */
export function addControls(
  root: Element,
  story: Story,
  act: (action: Action) => void,
  rescale?: (isEven: boolean) => void,
): HTMLElement {
  const bar = html(root, 'div', 'controls')
  for (const [action, text] of Object.entries(ACTIONS) as [Action, string][]) {
    const isKey = action === 'focus' && story.violation?.at !== story.moment
    const button = html(bar, 'button', '', isKey ? 'key moment' : text)
    button.type = 'button'
    if (NAMES[action] !== undefined) button.setAttribute('aria-label', NAMES[action])
    button.addEventListener('click', () => act(action))
  }
  if (rescale !== undefined) {
    const label = html(bar, 'label', 'scale')
    const box = Object.assign(html(label, 'input'), { type: 'checkbox', checked: true })
    label.append('shorten quiet time')
    box.addEventListener('change', () => rescale(!box.checked))
  }
  return html(bar, 'span', 'shown')
}
