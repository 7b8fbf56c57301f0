import type { DiagramData } from '../html/story-data.js'
import { addHtml } from './dom.js'

const BUTTON_TEXTS = {
  left: '←',
  right: '→',
  in: '+',
  out: '−',
  all: 'whole run',
  focus: 'violation',
} as const

const ARIA_LABELS: Partial<Record<Action, string>> = {
  left: 'earlier',
  right: 'later',
  in: 'zoom in',
  out: 'zoom out',
}

export type Action = keyof typeof BUTTON_TEXTS

export const KEY_BINDINGS: Readonly<Record<string, Action>> = {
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
  story: DiagramData,
  act: (action: Action) => void,
  rescale?: (isEven: boolean) => void,
): HTMLElement {
  const bar = addHtml(root, 'div', 'controls')
  for (const [action, text] of Object.entries(BUTTON_TEXTS) as [Action, string][]) {
    const isKey = action === 'focus' && story.violation?.at !== story.moment
    const button = addHtml(bar, 'button', '', isKey ? 'key moment' : text)
    button.type = 'button'
    if (ARIA_LABELS[action] !== undefined) button.setAttribute('aria-label', ARIA_LABELS[action])
    button.addEventListener('click', () => act(action))
  }
  if (rescale !== undefined) {
    const label = addHtml(bar, 'label', 'scale')
    const box = Object.assign(addHtml(label, 'input'), { type: 'checkbox', checked: true })
    label.append('shorten quiet time')
    box.addEventListener('change', () => rescale(!box.checked))
  }
  return addHtml(bar, 'span', 'shown')
}
