import type { DiagramData } from '../../../src/tools/report/html/story-data.js'

/** The data of the picture in a report. */
export function storyOf(html: string) {
  return JSON.parse(/<script type="application\/json" id="story">([^<]*)</.exec(html)![1])
}

/** The rows with which the table of steps opens. */
export const stepsOf = (html: string): DiagramData['steps'] => storyOf(html).steps

/** The event ids of the rows of the switch "all steps", and the note above them. */
export function allStepsOf(html: string): { ids: number[]; note: string } {
  const [, note, rows] = /<tbody data-note="([^"]*)" hidden>(.*?)<\/tbody>/s.exec(html)!
  const ids = [...rows.matchAll(/<tr [^>]*data-step="([\d ]+)"/g)].flatMap(([, own]) => own.split(' '))
  return { ids: ids.map(Number), note }
}
