globalThis.first = require.main === undefined ? 'preloaded' : 'main'
