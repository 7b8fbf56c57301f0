const { createWriteStream } = await import('node:fs')

export default ({ file }) => createWriteStream(file)
