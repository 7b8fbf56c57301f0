// A client whose module has a variable.
let count = 0
module.exports = (input) => `${input} ${++count}`
