/** Combines an image with the settings of a service. */
import { dirname, join, posix } from 'node:path'
import type { Service } from './compose.js'
import { baseImage, type Image, imageIn, type Mount, movedMounts } from './dockerfile.js'
import { isFile, isFolder, namesIn } from './files.js'

export const imageOf = ({ build, image }: Service): Image =>
  build === undefined ? baseImage(image) : imageIn(build.dockerfile, build)

/** Returns the files and folders of a container that come from the project. Later ones hide earlier ones. */
export const mountsOf = (image: Image, service?: Service): Mount[] =>
  [image.copies, service?.volumes ?? [], service?.configs ?? []]
    .flat()
    .filter((one: Mount) => one.source !== '' || one.text !== undefined)

/** Returns the line that a container runs. The `entrypoint` of a service also removes the command of its image. */
export function commandOf(image: Image, service?: Service): string {
  const isOwn = service?.entrypoint !== undefined
  const entrypoint = isOwn ? service.entrypoint : image.entrypoint
  const command = isOwn ? service.command : image.ignoresCommand ? '' : (service?.command ?? image.command)
  const line = [entrypoint, command].filter(Boolean).join(' ')
  const [, program = '', args = ''] = /^(?:\S*\b(?:ba)?sh +(?!-))?(\S+)(.*)/s.exec(line) ?? []
  const script = mountsOf(image, service).findLast(({ target }) =>
    target.endsWith(posix.join('/', program)),
  )?.text
  // The image of Node runs its arguments with Node if they are no command.
  return (
    script?.replace(/"?\$@"?/g, () => args) ?? (/^(-|\S+\.[cm]?js(\s|$))/.test(line) ? `node ${line}` : line)
  )
}

/** Returns the folders of the project that may be the working directory of a container, the most likely first. */
export function workingFolders(image: Image, service?: Service): string[] {
  const inside = movedMounts(mountsOf(image, service), service?.workingDir ?? image.workingDir, '/').reverse()
  const folders = (mounts: readonly Mount[]): string[] =>
    mounts.flatMap(({ source, target }) => {
      const end = join(target).replace(/[\\/]$/, '')
      return source.endsWith(end) && source !== '' ? [source.slice(0, source.length - end.length)] : []
    })
  const ofPackage = movedMounts(inside, '/package.json', '/').filter(({ source }) => isFile(source))
  return [...new Set([...ofPackage.map(({ source }) => dirname(source)), ...folders(inside)])].filter(
    isFolder,
  )
}

/** Returns the files that mounts put at a path of a container, or up to two levels below it, sorted by their targets. */
export function filesAt(mounts: readonly Mount[], path: string): Mount[] {
  const listed = (mount: Mount, depth: number): Mount[] => {
    const { source, target, text } = mount
    if (text !== undefined || isFile(source)) return [mount]
    const names = depth > 2 ? [] : namesIn(source)
    return names.flatMap((name) =>
      listed({ source: join(source, name), target: posix.join(target, name) }, depth + 1),
    )
  }
  const all = movedMounts(mounts, path, path).flatMap((one) => listed(one, 1))
  return [...new Map(all.map((one) => [one.target, one])).values()].sort((a, b) =>
    a.target < b.target ? -1 : 1,
  )
}
