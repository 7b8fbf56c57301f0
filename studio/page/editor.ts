import { javascript } from '@codemirror/lang-javascript'
import { basicSetup, EditorView } from 'codemirror'

export interface Editor {
  text(): string
  set(text: string): void
}

/** Adds an editor for TypeScript. The Tab key leaves it, so that the page can be used with the keyboard. */
export function addEditor(
  parent: HTMLElement,
  text: string,
  label: string,
  onEdit?: (text: string) => void,
): Editor {
  const view = new EditorView({
    doc: text,
    parent,
    extensions: [
      basicSetup,
      EditorView.lineWrapping,
      javascript({ typescript: true }),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onEdit?.(state.doc.toString())),
    ],
  })
  return {
    text: () => view.state.doc.toString(),
    set: (next) => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: next } }),
  }
}
