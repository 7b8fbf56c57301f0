import { type UnzipFileInfo, unzipSync } from 'fflate/browser'
import { InputError } from '../../../engine/input/index.js'

/**
 * Returns the files of a ZIP archive by name.
 *
 * @param largest - the limit for the size of all unpacked files together, in bytes
 * @throws InputError when the archive is damaged or too large
 */
export function unzipped(name: string, bytes: Buffer, largest: number): Map<string, Buffer> {
  let total = 0
  const filter = ({ size, originalSize }: UnzipFileInfo): boolean => {
    total += Math.max(size, originalSize)
    if (total > largest) throw new InputError(name, `its files have more than ${largest / 1e6} MB`)
    return true
  }
  try {
    // Some archivers write names in UTF-8 without the flag that says so.
    const files = unzipSync(bytes, { filter, filenameDecoder: (path) => Buffer.from(path).toString() })
    return new Map(
      Object.entries(files).map(([path, content]) => [
        path,
        Buffer.from(content.buffer, content.byteOffset, content.length),
      ]),
    )
  } catch (error) {
    if (error instanceof InputError) throw error
    throw new InputError(name, 'this ZIP archive is damaged or encrypted; unpack it, and name its .har file')
  }
}
