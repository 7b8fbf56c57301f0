/** Calls `move` with the distance from where the pointer went down, in px, or `click` if it hardly moved. */
export function onDrag<Start>(
  root: SVGSVGElement,
  on: {
    readonly start: (event: PointerEvent) => Start
    readonly move: (start: Start, by: number) => void
    readonly click?: (event: PointerEvent) => void
  },
): void {
  root.addEventListener('pointerdown', (down) => {
    root.focus({ preventScroll: true })
    const start = on.start(down)
    let isStill = true
    const ended = new AbortController()
    const { signal } = ended
    const move = (event: PointerEvent): void => {
      const by = event.clientX - down.clientX
      if (Math.abs(by) > 3) isStill = false
      if (!isStill) on.move(start, by)
    }
    const up = (): void => {
      ended.abort()
      if (isStill) on.click?.(down)
    }
    addEventListener('pointermove', move, { signal })
    addEventListener('pointerup', up, { signal })
    addEventListener('pointercancel', () => ended.abort(), { signal })
    down.preventDefault()
  })
}
