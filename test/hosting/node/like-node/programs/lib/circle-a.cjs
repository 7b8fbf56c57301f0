exports.begun = true
exports.b = require('./circle-b.cjs')
exports.done = true
