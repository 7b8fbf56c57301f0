import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { readCourse } from '../../../../src/tools/cli/studio/course.js'

const scratch = mkdtempSync(join(tmpdir(), 'seedbed-markdown-'))
afterAll(() => rmSync(scratch, { recursive: true }))

const SVG = '<svg xmlns="http://www.w3.org/2000/svg" width="8" height="4"/>'
const ONE = '\n\n- lesson: timeouts\n'

type Files = Record<string, string | Buffer>

function write(outline: string | Buffer, files: Files = {}) {
  const folder = join(mkdtempSync(join(scratch, 'case-')), 'course')
  for (const [name, content] of Object.entries({ 'course.md': outline, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

async function read(folder: string) {
  const { course, notes } = await readCourse(folder)
  return {
    course,
    all: JSON.stringify(course),
    names: course.weeks.flatMap(({ items }) => items.map(({ name }) => name)),
    notes: notes.map((note) => note.replace(/\S*course[/\\]/, '')),
  }
}

const publish = (outline: string | Buffer, files?: Files) => read(write(outline, files))

describe('the parser of course.md', () => {
  it.each([
    ['numbers and backticks', '1. Lesson: `timeouts`\n2) LESSON:leases  '],
    ['a nested list', '- Monday\n  - lesson: timeouts\n- Friday\n\t* lesson: leases'],
    ['an item within an item', '- lesson: timeouts\n    - lesson: leases'],
    ['an indented list below a paragraph', 'Do these:\n    - lesson: timeouts\n    - lesson: leases'],
    ['a list that goes on below a paragraph', '1. lesson: timeouts\n\nThen:\n2. lesson: leases'],
    ['text directly below an item', '- lesson: timeouts\nThen this.\n+\tlesson:\tleases'],
    ['a list within HTML', '<details>\n- lesson: timeouts\n- lesson: leases\n</details>'],
    ['a rule before the list', '---\n- lesson: timeouts\n- lesson: leases\n---\n'],
    ['a challenge that is text', '- lesson: timeouts\n- Challenge: find the bug\n- lesson: leases'],
  ])('finds the lessons in an outline with %s', async (_, outline) => {
    expect(await publish(outline)).toMatchObject({ names: ['timeouts', 'leases'], notes: [] })
  })

  const plain =
    '---\nid: 2024.10\nnote: secret: 1\n---\nC# & *you*\n===\nWeek 1\n---\n- challenge: break-copies\n'
  it.each([
    ['UTF-8', plain],
    ['a BOM and CRLF', `\uFEFF${plain.replaceAll('\n', '\r\n')}`],
    ['UTF-16 LE', Buffer.from(`\uFEFF${plain}`, 'utf16le')],
    ['UTF-16 BE', Buffer.from(`\uFEFF${plain}`, 'utf16le').swap16()],
  ])('reads front matter and underlined headings in %s', async (_, outline) => {
    const { course, all } = await publish(outline)
    const weeks = [{ title: 'Week 1', items: [{ kind: 'challenge' }] }]
    expect(course).toMatchObject({ id: '2024.10', title: 'C# & you', weeks })
    expect(all).not.toContain('secret')
  })

  it('keeps the order of text and items, and the numbers of a list', async () => {
    const { course } = await publish(
      '## W\nFirst.\n\n1. lesson: timeouts\n   See [the paper][p].\n2. Rest.\n3. lesson: leases\n\nLast.\n\n[p]: https://example.org/p',
    )
    expect(course).not.toHaveProperty('id')
    expect(course.weeks[0]).toMatchObject({
      text: '<p>First.</p>\n',
      textAfter: [
        expect.stringMatching(/href="https:\/\/example.org\/p"[^]*<ol start="2">\s*<li>Rest/),
        '<p>Last.</p>\n',
      ],
    })
  })

  it.each([
    ['a block', '<!--\n## secret\n- lab: paxos\n-->'],
    ['the end of a line', 'Text <!-- secret\n\n- lab: paxos\n\nsecret --> goes on.'],
    ['a table', '| a |\n|---|\n| b <!-- secret --> |'],
    ['an HTML element', '<div>\n<!-- secret -->\n</div>'],
    ['a comment with half of a code block', 'a <!--\n```\n-->\n\n<!-- secret\n- lab: paxos\n-->'],
  ])('does not publish a comment in %s', async (_, text) => {
    const { names, all, notes } = await publish(`${text}\n\n- lesson: timeouts <!-- secret -->`)
    expect([names, notes]).toEqual([['timeouts'], []])
    expect(all).not.toContain('secret')
  })

  it('leaves headings, items and comments inside code unchanged', async () => {
    const { course, names } = await publish(`# T\n\`<!--\`\n~~~\n# no\n- lab: paxos\n<!-- a -->\n~~~${ONE}`)
    expect([course.title, names]).toEqual(['T', ['timeouts']])
    expect(course.text).toMatch(/<code>&lt;!--<\/code>[^]*# no\n- lab: paxos\n&lt;!-- a --&gt;/)
  })

  it.each([
    '- labs: paxos',
    '- lessons: leases, one-order',
    '- **Lab:** paxos',
    '- lab paxos',
    '- [ ] lab: paxos',
    '> - lab: paxos',
    'lesson: ./mine.ts',
    '    - lab: paxos',
    '- challenge: break-rafft',
  ])('warns about the malformed item "%s" with its line number', async (line) => {
    const { names, notes } = await publish(`---\nid: a\n---\n<!-- a\nb -->\n\n${line}${ONE}`)
    expect([names, notes]).toEqual([['timeouts'], [expect.stringMatching(/^course.md:7: /)]])
  })

  it.each([
    [
      'an unknown lab',
      '<!-- a\nb -->\nNot lab: paxo.\n\n- lesson: leases\n- lab: paxo',
      /course.md:6: "paxo"/,
    ],
    ['nested quotes', `a\n\n${'>'.repeat(20_000)} b`, /course.md:3: .* more than 20 levels/],
    ['nested lists', `${'- '.repeat(5000)}b`, /more than 20 levels/],
    ['a long paragraph', '*a '.repeat(20_000), /at most 10000/],
    ['a large file', 'a\n\n'.repeat(400_000), /at most 1000000/],
    ['an empty id', '---\nid:\n---', /the id must be a string/],
  ])('rejects %s', async (_, text, error) => {
    await expect(publish(text + ONE)).rejects.toThrow(error)
  })
})

describe('publishing the links and images of a course', () => {
  it('embeds images and documents, and asks to publish other files next to the page', async () => {
    const { course, notes } = await publish(
      `![a "b"](my%20plan.svg) [n](notes.txt) [c](code/start.ts) [m](mailto:a@example.org) <b>x</b>${ONE}`,
      { 'my plan.svg': SVG, 'notes.txt': 'notes', 'code/start.ts': 'secret' },
    )
    expect(course.text).toContain(`<img src="data:image/svg+xml;base64,${btoa(SVG)}" alt="a &quot;b&quot;">`)
    expect(course.text).toContain(`;base64,${btoa('notes')}" download="notes.txt">`)
    expect(course.text).toMatch(/href="code\/start.ts".*href="mailto:a@example.org".*&lt;b&gt;x/)
    expect(notes).toEqual(['publish code/start.ts beside the page, as code/start.ts'])
  })

  it("includes each linked Markdown file once, with a link to the week's next item", async () => {
    const { course, notes } = await publish(
      `# T\n[all](r/a.md)\n## One${ONE}## Two\n[a](r/a.md#the-rule)\n\n- lesson: leases`,
      {
        'r/a.md': '# A\n## The rule\n[b](b.md) ![p](p.svg) [l](#/lessons/leases)',
        'r/b.md': '[a](a.md) [two](../course.md#two)',
        'r/p.svg': SVG,
      },
    )
    expect(notes).toEqual([])
    expect(course.weeks[1].text).toContain('href="#/pages/r/a?at=the-rule"')
    expect(course.pages).toMatchObject([
      { address: '#/pages/r/a', title: 'A', next: 1, back: '#/lessons?at=two', isInWeek: true },
      { title: 'b', next: 1, text: expect.stringMatching(/"#\/pages\/r\/a".*"#\/lessons\?at=two"/) },
    ])
    expect(course.pages![0].text).toMatch(/<img src="data:.*href="#\/lessons\/leases"/)
  })

  it.each([
    ['![a](missing.png)', 'there is no such file'],
    ['![a](https://example.org/a.png)', 'becomes a link'],
    ['![a](plain.svg)', 'only with xmlns'],
    ['![a](staff/a.svg)', 'folder "staff"'],
    ['[a](Staff/a.md)', 'folder "staff"'],
    ['[a](../other.md)', 'outside the folder'],
    ['[a](exam/README.md)', 'does not list this lab'],
    ['[a](javascript:alert(1))', 'must be a relative path'],
    ['[a](#/labs/paxos)', 'no such lesson or lab'],
    ['[a](#nowhere)', 'no heading has the anchor'],
    ['<img src="a.png">', 'HTML stays text'],
  ])('warns that it cannot publish %s', async (link, reason) => {
    const secrets = ['Staff/a.md', '../other.md', 'exam/README.md', 'exam/lab.ts'].map((name) => [
      name,
      'secret',
    ])
    const files = { ...Object.fromEntries(secrets), 'staff/a.svg': SVG, 'plain.svg': '<svg/>' }
    const { all, notes } = await publish(`# T\n${link}${ONE}`, files)
    expect(notes).toEqual([expect.stringMatching(new RegExp(`^course.md:2: .*${reason}`))])
    expect(all).not.toMatch(/secret|<img|javascript/)
  })

  it('does not follow a symbolic link into the staff folder', async () => {
    const folder = write(`[a](public/a.md)${ONE}`, { 'staff/a.md': 'secret' })
    symlinkSync(join(folder, 'staff'), join(folder, 'public'), 'junction')
    const { all, notes } = await read(folder)
    expect([all.includes('secret'), notes]).toEqual([false, [expect.stringContaining('folder "staff"')]])
  })
})
