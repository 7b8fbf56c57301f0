exports.one = 1
exports.two = function two() {}
