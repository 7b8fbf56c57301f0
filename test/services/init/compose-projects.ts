/** Generates projects with compose files that extend, include and override each other. */
import fc from 'fast-check'

const one = fc.constantFrom
const some = (...items: string[]): fc.Arbitrary<string> =>
  fc
    .shuffledSubarray(items, { minLength: 1, maxLength: Math.min(3, items.length) })
    .map((chosen) => `[${chosen.join(', ')}]`)

const text = one(
  'plain',
  '1.10',
  "''",
  '"${A}"',
  '"$B-x"',
  '"${EMPTY:-d}"',
  '"${EMPTY-d}"',
  '"${NONE:-${A:-e}}"',
  '"${B:+on}"',
  '"$$A"',
  '"${NONE}"',
)
const pairs = fc.oneof(
  fc.dictionary(one('A', 'X', 'Y'), fc.oneof(text, one('null', '!reset null')), { minKeys: 1 }).map(
    (all) =>
      `{ ${Object.entries(all)
        .map(([name, value]) => `${name}: ${value}`)
        .join(', ')} }`,
  ),
  some('A', 'X=1', 'Y=a=b', '"Z=${B}"', 'NONE', 'W='),
)
const command = one('node a.js', '"node ${A} \'b c\'"', '[node, "$B", "d e"]', '[]', '""', 'null')

const FIELDS: Record<string, fc.Arbitrary<string>> = {
  image: one('node', '"postgres:${TAG:-16}"'),
  build: fc.oneof(
    one(
      './sub',
      '{ target: dev }',
      '{ context: ., dockerfile: sub/Dockerfile }',
      '{ context: "./${DIR:-sub}" }',
    ),
    pairs.map((args) => `{ args: ${args} }`),
  ),
  command,
  entrypoint: command,
  working_dir: one('/app', '"/${DIR:-srv}"'),
  environment: pairs,
  env_file: fc.oneof(one('a.env'), some('a.env', 'b.env', '{ path: none.env, required: false }')),
  ports: some(
    '"80"',
    '"81:80"',
    '"127.0.0.1:82:80/udp"',
    '"90-91:70-71"',
    '{ target: 60, published: "${PORT:-61}" }',
  ),
  volumes: some(
    './sub:/app',
    '"${PWD}/a.env:/app:ro"',
    'data:/data',
    '/tmp/own',
    '{ type: bind, source: ./sub, target: /data }',
  ),
  secrets: some('key', '{ source: key, target: other }', '{ source: key, target: /etc/key }'),
  profiles: some('tools', 'debug'),
}

const field = (name: string): fc.Arbitrary<string> =>
  fc.tuple(one('', '', '', '', '!override ', '!reset '), FIELDS[name]).map(
    ([tag, value]) =>
      // Compose takes a tag within `!override` for text.
      `    ${name}: ${value.includes('!') ? '' : tag}${value}\n`,
  )

const service = fc
  .shuffledSubarray(Object.keys(FIELDS).slice(1), { minLength: 1, maxLength: 6 })
  .chain((names) => fc.tuple(...names.map(field)))
  .map((lines) => lines.join(''))

const variables = fc
  .shuffledSubarray([
    'A=one',
    'export B="two words" # comment',
    'B=b#c',
    "X='${A} stays'",
    'Y="${A:-none}\\n\\"z\\""',
    'Z=$$A$NONE',
    'W: ${B}x',
    'EMPTY=',
    'TAG=17',
    'DIR=sub',
    'COMPOSE_PROFILES=tools',
  ])
  .map((lines) => `${lines.join('\n')}\n`)

const TOP = 'volumes: { data: {} }\nsecrets: { key: { file: ./a.env } }\n'

export const projects = fc
  .record({
    services: fc.array(service, { minLength: 7, maxLength: 7 }),
    image: FIELDS.image,
    files: fc.array(variables, { minLength: 4, maxLength: 4 }),
    parent: one('', '    extends: b\n', '    extends: { file: sub/base.yaml, service: base }\n'),
    override: one('compose.override.yaml', 'docker-compose.override.yml', 'unused.yaml'),
    second: one('', '  b: !reset null\n', '  b: !override { image: redis }\n'),
  })
  .map(({ services: [a, b, laterA, laterB, base, included], image, files, parent, override, second }) => ({
    'compose.yaml': `include: [sub/more.yaml]\n${TOP}services:\n  a:\n    image: ${image}\n${parent}${a}  b:\n    image: b\n${b}`,
    // Compose cannot reset one variable of a service that extends another.
    [override]: `services:\n  a:\n${parent === '' ? laterA : laterA.replace(/(?<=[AXY]: )!reset /g, '')}${second || `  b:\n${laterB}`}`,
    'sub/base.yaml': `services:\n  base:\n${base}`,
    'sub/more.yaml': `services:\n  c:\n    image: "c:\${TAG:-0}"\n${included}`,
    ...{ '.env': files[0], 'a.env': files[1], 'b.env': files[2] },
    ...{ 'sub/.env': files[3].replace(/COMPOSE_.*/, ''), 'sub/a.env': files[2], 'sub/b.env': files[1] },
  }))
