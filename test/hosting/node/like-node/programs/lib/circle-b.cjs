const a = require('./circle-a.cjs')
module.exports = { sees: Object.keys(a), missing: 'done' in a }
