const v8 = require('node:v8')
const tty = require('node:tty')
const { cases, each } = require('./lib/cases.cjs')

cases({
  'values as bytes': () =>
    each({
      serialize: () => v8.deserialize(v8.serialize({ a: [1, new Date(0), new Map([[1, 2]])] })),
      'a function': () => v8.serialize(() => {}),
      statistics: () => Object.values(v8.getHeapStatistics()).every((value) => typeof value === 'number'),
      spaces: () => v8.getHeapSpaceStatistics().every(({ space_name: name }) => typeof name === 'string'),
      cachedDataVersionTag: () => typeof v8.cachedDataVersionTag(),
      startupSnapshot: () => v8.startupSnapshot.isBuildingSnapshot(),
    }),
  terminals: () =>
    each({
      isatty: () => [tty.isatty(1), tty.isatty(-1), tty.isatty('x')],
      columns: () => process.stdout.columns,
    }),
})
