const path = require('node:path')
const { cases, each } = require('./lib/cases.cjs')

cases({
  paths: () =>
    each({
      join: () => path.join('/a', '..', 'b', './c', ''),
      resolve: () => path.resolve('/a', 'b', '../c'),
      'resolve from where it runs': () => path.resolve('x') === path.join(process.cwd(), 'x'),
      relative: () => path.relative('/a/b/c', '/a/d'),
      normalize: () => path.normalize('/a//b/../c/.'),
      parse: () => path.parse('/home/x/file.tar.gz'),
      format: () => path.format({ dir: '/a', base: 'b.c', ext: 'ignored' }),
      extname: () => ['.a', 'a.', 'a.b.c', ''].map((file) => path.extname(file)),
      basename: () => path.basename('/a/b.html', '.html'),
      win32: () => path.win32.join('C:\\a', '..', 'b'),
      'posix is itself': () => path.posix === path && require('path/posix') === path,
      matchesGlob: () => typeof path.matchesGlob,
      'join(5)': () => path.join('a', 5),
      'dirname()': () => path.dirname(),
      toNamespacedPath: () => path.toNamespacedPath('/a'),
    }),
})
