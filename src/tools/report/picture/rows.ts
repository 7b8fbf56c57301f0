/** Calls `onSelect` when a table row with a time is clicked, or gets Enter or Space. `target` is the element within the row. */
export function onRowSelected(
  root: Element,
  onSelect: (row: HTMLElement, target: HTMLElement) => void,
): void {
  const listener = (event: Event): void => {
    const target = event.target as HTMLElement
    const row = target.closest<HTMLElement>('tr[data-at]')
    if (row === null || (event instanceof KeyboardEvent && event.key !== 'Enter' && event.key !== ' ')) return
    event.preventDefault()
    onSelect(row, target)
  }
  for (const type of ['click', 'keydown']) root.addEventListener(type, listener)
}
