const forRequire = 'what require gives'
export { forRequire as 'module.exports' }
export default 'the default'
