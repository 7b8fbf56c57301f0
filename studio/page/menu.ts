import { addHtml } from '../../src/tools/report/picture/dom.js'

/** An entry of the menu: a heading, or a command. */
export type Entry = string | { readonly text: string; readonly act: () => void }

/** The menu that opens where a picture is clicked. */
export class Menu {
  private opener: Element | null = null

  constructor(private readonly root: HTMLElement) {
    root.addEventListener('keydown', (event) => {
      const buttons = [...root.querySelectorAll('button')]
      const index = buttons.indexOf(event.target as HTMLButtonElement)
      if (event.key === 'Escape') this.close()
      else if (event.key === 'ArrowDown') buttons[(index + 1) % buttons.length].focus()
      else if (event.key === 'ArrowUp') buttons.at(index - 1)!.focus()
      else return
      event.preventDefault()
    })
    addEventListener('pointerdown', ({ target }) => {
      if (!root.hidden && !root.contains(target as Node)) this.close()
    })
  }

  open(entries: readonly Entry[], x: number, y: number): void {
    const { root } = this
    this.opener = document.activeElement
    root.replaceChildren()
    for (const entry of entries)
      if (typeof entry === 'string') addHtml(root, 'p', '', entry)
      else
        addHtml(root, 'button', '', entry.text).addEventListener('click', () => {
          this.close()
          entry.act()
        })
    root.hidden = false
    root.style.left = `${Math.max(4, Math.min(x + 6, innerWidth - root.offsetWidth - 4))}px`
    root.style.top = `${Math.max(4, Math.min(y + 6, innerHeight - root.offsetHeight - 4))}px`
    root.querySelector('button')?.focus({ preventScroll: true })
  }

  close(): void {
    if (this.root.hidden) return
    this.root.hidden = true
    if (this.opener instanceof HTMLElement || this.opener instanceof SVGElement)
      this.opener.focus({ preventScroll: true })
  }
}
