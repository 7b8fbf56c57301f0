const { cases, each } = require('./lib/cases.cjs')
const argon2 = require('argon2')
const bcrypt = require('bcrypt')

const setting = (version) => `$${version}$04$abcdefghijklmnopqrstuv`
const cheap = { salt: Buffer.from('a salt of 16 b..'), memoryCost: 1024, timeCost: 2 }

void cases({
  bcrypt: () =>
    each({
      text: () => bcrypt.hash('sécret', setting('2b')),
      empty: () => bcrypt.hashSync('', setting('2b')),
      bytes: () => bcrypt.hashSync(Buffer.from([255, 0, 128, 1]), setting('2b')),
      long: () => bcrypt.hashSync('0123456789'.repeat(26), setting('2b')),
      'long with 2a': () => bcrypt.hashSync('0123456789'.repeat(26), setting('2a')),
      '2y': () => bcrypt.hash('x', setting('2y')),
      'no salt': () => bcrypt.hashSync('x', 'salt'),
      right: async () => bcrypt.compare('x', await bcrypt.hash('x', 4)),
      wrong: () => bcrypt.compareSync('y', bcrypt.hashSync('x', 4)),
      'no hash': () => bcrypt.compare('x', 'x'),
      salt: async () => (await bcrypt.genSalt(2, 'a')).replace(/[^$]{22}$/, '…'),
      rounds: () => bcrypt.getRounds(bcrypt.hashSync('x', 5)),
      'no rounds': () => bcrypt.getRounds('x'),
    }),
  argon2: () =>
    each({
      id: () => argon2.hash('sécret', cheap),
      i: () => argon2.hash('x', { ...cheap, type: argon2.argon2i, parallelism: 1 }),
      d: () => argon2.hash('x', { ...cheap, type: argon2.argon2d, hashLength: 70 }),
      empty: () => argon2.hash('', cheap),
      secret: () => argon2.hash('x', { ...cheap, secret: Buffer.from('pepper') }),
      data: () => argon2.hash('x', { ...cheap, associatedData: Buffer.from('data') }),
      'version 16': () => argon2.hash('x', { ...cheap, version: 0x10 }),
      raw: () => argon2.hash('x', { ...cheap, raw: true, hashLength: 4 }),
      'short salt': () => argon2.hash('x', { ...cheap, salt: Buffer.from('x') }),
      right: async () => argon2.verify(await argon2.hash('x', { memoryCost: 1024 }), 'x'),
      wrong: async () => argon2.verify(await argon2.hash('x', cheap), 'y'),
    }),
})
