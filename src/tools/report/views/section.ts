/** The names and titles of the views. */

export const VIEWS = ['state', 'logs', 'quorums', 'states', 'clocks', 'groups', 'history'] as const
export type ViewName = (typeof VIEWS)[number]

export interface RenderedView {
  readonly hint: string
  readonly body: string
}

const TITLES: Record<ViewName, string> = {
  state: 'State',
  logs: 'Logs',
  quorums: 'Who has answered',
  states: 'States',
  clocks: 'Clocks',
  groups: 'Partition',
  history: 'History',
}

/** Wraps a view in a titled section. The `state` view gets no title, because its table has headings. */
export const renderViewSection = (name: ViewName, { hint, body }: RenderedView): string =>
  `<section class="view view-${name}" aria-label="${TITLES[name]}" tabindex="0">${name === 'state' ? '' : `<header><b>${TITLES[name]}</b> ${hint}</header>`}${body}</section>`
