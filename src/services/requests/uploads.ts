/** A file in a request. */
export class Upload {
  /** @param bytes - its content, one character for each byte */
  constructor(
    readonly file: string,
    readonly type: string,
    readonly bytes: string,
  ) {
    Object.freeze(this)
  }
}

/** A PNG image of one pixel. */
const IMAGE = atob(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
)

/** A grey JPEG image of one pixel. Each of its two Huffman tables has one code, for a coefficient of 0. */
const JPEG = Buffer.from(
  `ffd8ffe000104a46494600010100000100010000ffdb004300${'01'.repeat(64)}ffc0000b080001000101011100` +
    `ffc400140001${'00'.repeat(16)}ffc400141001${'00'.repeat(16)}ffda0008010100003f003fffd9`,
  'hex',
).toString('latin1')

const PDF = `%PDF-1.4
1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj
2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj
3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 9 9]>>endobj
trailer<</Root 1 0 R>>
%%EOF
`

/** The file that is sent if nothing says which kind is wanted. */
export const FILE = new Upload('image.png', 'image/png', IMAGE)

const SAMPLES = [
  FILE,
  new Upload('image.jpg', 'image/jpeg', JPEG),
  new Upload('document.pdf', 'application/pdf', PDF),
  new Upload('archive.zip', 'application/zip', `PK\x05\x06${'\0'.repeat(18)}`),
  new Upload('text.txt', 'text/plain', 'seedbed\n'),
  new Upload('table.csv', 'text/csv', 'name\nseedbed\n'),
  new Upload('data.json', 'application/json', '{}'),
  new Upload('data.xml', 'application/xml', '<data/>'),
]

const endingOf = (file: string): string => file.toLowerCase().replace(/^.*\./s, '').replace('jpeg', 'jpg')

/** Returns a small file for a list of media types such as `image/jpeg, image/png`, or for the name of a file. Undefined if there is none of this kind. */
export const sampleFor = (wanted: string): Upload | undefined =>
  SAMPLES.find(({ file, type }) => wanted.includes(type) || endingOf(wanted) === endingOf(file))
