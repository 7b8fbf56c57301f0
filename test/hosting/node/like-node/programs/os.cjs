const os = require('node:os')
const { cases, each } = require('./lib/cases.cjs')

cases({
  'kinds of what it tells': () =>
    each(
      Object.fromEntries(
        Object.keys(os)
          .filter((name) => typeof os[name] === 'function' && !/Priority/.test(name))
          .sort()
          .map((name) => [name, () => shapeOf(os[name]())]),
      ),
    ),
  'as text': () =>
    each({
      hostname: () => `${os.hostname}` === os.hostname(),
      homedir: () => os.homedir(),
      type: () => os.type(),
      EOL: () => JSON.stringify(os.EOL),
      devNull: () => os.devNull,
      'signal of SIGTERM': () => os.constants.signals.SIGTERM,
      'errno of ENOENT': () => os.constants.errno.ENOENT,
    }),
  priorities: () =>
    each({
      'getPriority()': () => typeof os.getPriority(),
      'getPriority(text)': () => os.getPriority('x'),
      'setPriority(too much)': () => os.setPriority(0, 100),
      'setPriority(its own)': () => os.setPriority(os.getPriority()),
    }),
  'folders by the environment'() {
    const { TMPDIR, HOME } = process.env
    process.env.TMPDIR = '/somewhere/'
    process.env.HOME = '/my/home'
    console.log(os.tmpdir(), os.homedir())
    delete process.env.TMPDIR
    console.log(os.tmpdir())
    process.env.TMP = '/by/tmp'
    console.log(os.tmpdir())
    Object.assign(process.env, { TMPDIR, HOME })
    delete process.env.TMP
  },
  'user as bytes': () =>
    each({ username: () => Buffer.isBuffer(os.userInfo({ encoding: 'buffer' }).username) }),
  'its own network'() {
    const { lo } = os.networkInterfaces()
    console.log(lo[0])
  },
})

/** Kinds of values, without the values, which differ between machines. */
function shapeOf(value) {
  if (Array.isArray(value)) return value.length === 0 ? [] : [shapeOf(value[0])]
  if (typeof value !== 'object' || value === null) return typeof value
  const keys = Object.keys(value).filter((key) => !/^(eth|en|wl|lo|docker|br|veth)/.test(key))
  return Object.fromEntries(keys.map((key) => [key, shapeOf(value[key])]))
}
