/** The data of the picture in a report. */
export function storyOf(html: string) {
  return JSON.parse(/<script type="application\/json"[^>]*>([^<]*)</.exec(html)![1])
}

/** The steps in "How it happened", as a reader sees them. */
export function stepsOf(html: string): string[] {
  const list = /<h2>(?:How it|What) happened<\/h2>(.*?)<\/table>/s.exec(html)![1]
  return [...list.matchAll(/<\/td><td[^>]*>(.*?)<\/td>/g)].map(([, text]) =>
    text.replaceAll('&gt;', '>').replaceAll('&quot;', '"').replaceAll('&amp;', '&'),
  )
}
