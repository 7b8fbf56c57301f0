/** For each guess in src/services/requests, an input that it decides. The result has the text only with the rule, or after `not` only without it. */
import { routeKey, sourcesOf } from '../../../src/services/requests/index.js'
import { kindsOf } from '../../../src/services/requests/memory.js'
import { FakeService, folderWith, missed, type Reply, siteOf } from './fake-service.js'
import {
  blamed,
  correction,
  link,
  mailed,
  newToken,
  played,
  recalled,
  role,
  sentFor,
  SIGN_UP,
  userAfter,
  value,
} from './probes.js'

type Example = readonly [() => unknown, string | RegExp] | readonly [() => unknown, 'not', string | RegExp]

const OK: Reply = [200]
const api = (paths: object, more = {}) => ({ 'api.json': { openapi: '3.0.0', paths, ...more } })
const routesIn = (files: Record<string, unknown>) =>
  sourcesOf({}, siteOf(folderWith(files))).then((all) => all.flatMap(({ routes }) => routes), String)
const http = (text: string, files = {}) =>
  sentFor(
    { 'a.http': text, ...files },
    { 'POST /login': newToken, 'POST /books': () => [201, { id: 7 }], 'POST /a': () => OK },
  )
async function located(outside: string, inside: string): Promise<string[]> {
  const service = new FakeService({ [`GET ${outside}`]: () => OK, [`GET /api${inside}`]: () => OK })
  await missed(api({ [outside]: { get: {} }, [inside]: { get: {} } }), service)
  return service.log.map(({ url }) => url)
}
/** Returns the requests to a service with a collection, and with a document at this path. */
const servedAt = (path: string, code: string) =>
  sentFor(
    { 'a.http': 'POST /a', 'app.js': code },
    { [`GET ${path}`]: () => [200, api({ '/served': { post: {} } })['api.json']] },
  )
const both = { properties: { a: {}, b: {} } }
const MAIL = { mails: [{ text: 'http://x/?token=abcd' }] }
const roleIs = (route: string, expected: string): Example => [() => role(route), expected]
const textIs = (name: string, expected: string | RegExp, format?: string): Example => [
  () => value(name, { type: 'string', format }),
  expected,
]
const asksFor = (text: string, expected: string): Example => [() => correction(text), expected]

const roles: Record<string, Example> = {
  'deletion or logout': roleIs('DELETE /books/{id}', 'spoil'),
  LOGOUT: roleIs('POST /auth/logout', 'spoil'),
  refresh: roleIs('POST /tokens refreshToken', 'refresh'),
  REFRESH: roleIs('POST /auth/refresh', 'refresh'),
  'reset with a token': roleIs('POST /reset-password token password', 'reset'),
  RESET: roleIs('POST /recover code', 'reset'),
  'confirmation with a token': roleIs('POST /verify-email token', 'confirm'),
  CONFIRM: roleIs('POST /activation token', 'confirm'),
  PAYMENT: roleIs('POST /payments/confirm token', 'finish'),
  MAILED: roleIs('POST /email/confirm hash', 'confirm'),
  TOKEN: roleIs('POST /verify tokenValue', 'confirm'),
  reading: roleIs('GET /orders', 'read'),
  'named sign-up': roleIs('POST /register', 'sign-up'),
  SIGN_UP: roleIs('POST /sign-up', 'sign-up'),
  'named login': roleIs('POST /login', 'login'),
  LOGIN: roleIs('POST /signIn', 'login'),
  WAY: roleIs('POST /login/email', 'login'),
  IDENTITY: roleIs('POST /login username', 'login'),
  'new session': roleIs('POST /sessions password', 'login'),
  SESSION: roleIs('POST /access-tokens password', 'login'),
  'new user': roleIs('POST /users password', 'sign-up'),
  PASSWORD: roleIs('POST /users pwd', 'sign-up'),
  PEOPLE: roleIs('POST /customers password', 'sign-up'),
  CREATING: roleIs('POST /users/new password', 'sign-up'),
  'request for a mail': roleIs('POST /forgot-password email', 'update'),
  ASKS_FOR_MAIL: roleIs('POST /send-verification-email', 'update'),
  MAIL_TOPIC: roleIs('POST /password/reset email', 'update'),
  'change of an account': roleIs('POST /change-password', 'spoil'),
  ACCOUNT: roleIs('PUT /me email', 'spoil'),
  SECURITY: roleIs('PUT /users/{id}/role', 'spoil'),
  'end of a thing': roleIs('POST /orders/{id}/cancel', 'spoil'),
  ENDING: roleIs('POST /books/{id}/archive', 'spoil'),
  UNDOING: roleIs('POST /unfollow', 'spoil'),
  checkout: roleIs('POST /checkout', 'finish'),
  FINISHING: roleIs('POST /transfers', 'finish'),
  MAINTENANCE: [() => routesIn(api({ '/a': { post: {} }, '/reset-db': { post: {} } })), 'not', 'reset-db'],
}

const links: Record<string, Example> = {
  'no reference': [() => link('POST /a', 'bookId', { schema: { enum: ['x'] } }), 'undefined'],
  REQUEST_KEY: [() => link('POST /a', 'requestId'), 'undefined'],
  'field of the sign-up': [
    () => link('POST /login', 'kata', { user: userAfter({}, {}, { kata: 'own' }) }),
    'own',
  ],
  password: [() => link('POST /login', 'pwd'), 'own'],
  CURRENT: [() => link('PUT /a', 'oldPassword'), 'own'],
  CHOSEN: [() => link('PUT /email', 'newPassword'), 'not', 'own'],
  NEEDS_PROOF: [() => link('PUT /email', 'password'), 'own'],
  'refresh token': [() => link('POST /logout', 'token'), 'fresh'],
  REFRESH_TOKEN: [() => link('POST /a', 'refreshToken'), 'fresh'],
  'mailed token': [() => link('POST /verify otp', 'otp'), 'mailed'],
  'start of a period': [() => link('POST /coupons', 'validFrom'), 'Z"'],
  PERIOD: [() => link('POST /auctions', 'startsAt'), 'Z"'],
  START: [() => link('POST /coupons', 'startDate'), 'Z"'],
  'own address': [() => link('POST /login', 'username'), 'ann@x'],
  ABOUT_ONESELF: [() => link('POST /forgot', 'email'), 'ann@x'],
  'address of a user': [() => link('GET /users', 'email', { place: 'query' }), 'ann@x'],
  ABOUT_ANOTHER: [() => link('POST /invitations', 'email'), '["bob@x"'],
  'id of a new thing': [() => link('POST /books', 'id'), 'undefined'],
  id: [() => link('GET /books/{ref}', 'ref', { place: 'path' }), 'b1'],
  ID: [() => link('POST /a', 'book_id'), 'b1'],
  LOOKS_LIKE_ID: [() => link('POST /a', 'book', { example: '5ebac534954b54139806c112' }), 'b1'],
  PERSON: [() => link('POST /a', 'assigneeId'), 'bob'],
  SENDER: [() => link('POST /messages', 'senderId'), '["ann"'],
  DESTINATION: [() => link('POST /a', 'toWalletId'), '["w2"]'],
  code: [() => link('POST /a/items', 'couponCode'), 'c1'],
  CODE: [() => link('POST /orders', 'couponCode'), 'c1'],
  PUBLIC_CODE: [() => link('POST /orders', 'zipCode'), 'not', 'z1'],
  USING: [() => link('POST /redeem', 'code'), 'c1'],
  'name of a resource': [() => link('POST /a', 'book', { corrections: new Map([['book', {}]]) }), 'b1'],
  MENTIONS_ID: [() => link('POST /a', 'book', { schema: { description: 'The id of a book' } }), 'b1'],
}

const memory: Record<string, Example> = {
  'field of the resource': [
    () => recalled({ title: 'outer', shop: { id: 1, title: 'inner' } }, 'title', ['shop']),
    '["inner"',
  ],
  'same name': [() => recalled({ voucher: 7 }, 'voucher'), '7'],
  'id of the resource': [() => recalled({ id: 7 }, 'ref', ['order']), '7'],
  NO_RESOURCE: [() => kindsOf({ method: 'POST', path: '/books/add' }), '["book"]'],
  BARE_ANSWER: [() => played({ 'POST /books': [201, '7'], 'GET /books/{id}': OK }), '/books/7'],
}

const values: Record<string, Example> = {
  administrator: [() => value('role', { enum: ['user', 'admin'] }), 'admin'],
  ROLE: [() => value('userRole', { enum: ['user', 'ADMIN'] }), 'ADMIN'],
  'allowed example': [() => value('a', { enum: ['x', 'y'], example: 'y' }), 'y'],
  'next state': [() => value('status', { enum: ['new', 'paid'] }, { isUpdate: true }), 'paid'],
  STATE: [() => value('orderState', { enum: ['new', 'paid'] }, { isUpdate: true }), 'paid'],
  file: [
    () => value('', { properties: { a: {}, b: { format: 'binary' } }, required: ['a'] }, { isMinimal: true }),
    'image.png',
  ],
  threshold: [() => value('', { properties: { minTotal: {} } }), 'not', 'minTotal'],
  THRESHOLD: [() => value('', { properties: { minimum_order: {} } }), 'not', 'minimum'],
  'smallest update': [
    () => value('', { properties: { bookId: {} } }, { isMinimal: true, isUpdate: true }),
    'not',
    'bookId',
  ],
  'only required fields': [() => value('', { ...both, required: ['a'] }, { isMinimal: true }), 'not', '"b"'],
  'not in the example': [() => value('', { ...both, example: { a: 1 } }), 'not', '"b"'],
  'strong password': textIs('password', 'Seedbed1@'),
  URL: textIs('callbackUrl', 'https://'),
  image: textIs('avatar', '.png'),
  'phone number': textIs('phoneNumber', '+1415'),
  'IPv4 address': textIs('a', '192.0.2.1', 'ipv4'),
  'IPv6 address': textIs('a', '2001:', 'ipv6'),
  host: textIs('a', '.example.com', 'hostname'),
  'time zone': textIs('timeZone', 'UTC'),
  'time of day': textIs('openingTime', '12:00'),
  duration: textIs('a', 'PT1H', 'duration'),
  base64: textIs('a', '==', 'byte'),
  currency: textIs('currency', 'USD'),
  country: textIs('country_code', 'US'),
  language: textIs('locale', /^en$/),
  'postal code': textIs('zipCode', /^\d{5}$/),
  colour: textIs('color', '#'),
  'number as text': textIs('price', '1'),
  description: textIs('shortDescription', 'Some words'),
  message: textIs('bio', 'Some words'),
  EMAIL: textIs('contactEmail', '@'),
  DATE: textIs('shippedAt', '2030-01-02'),
  BIRTH: textIs('birthDate', '2002-'),
  END: textIs('endDate', '2030-01-31'),
  PRESENT: textIs('publishedAt', '2030-01-01'),
  SCARCE: [() => value('stock', { example: 50 }), /^1$/],
  PLENTY: [() => value('balance', { type: 'number' }), '20'],
  YEAR: [() => value('year', { type: 'integer' }), '2020'],
  HIDING: [() => value('isArchived', { type: 'boolean' }), 'false'],
  FLAG: [() => value('isPublic'), 'true'],
  NUMERIC: [() => value('rating'), /^1$/],
  BLANK: [() => value('a', { example: 'string' }), 'not', 'string'],
  UNIQUE: [() => value('username', { example: 'ann' }), 'not', /^ann$/],
  MAYBE_UNIQUE: [() => value('sku', { example: 'A' }, { isFresh: true }), /^A.{4}$/],
  PHONE: [() => value('phoneNumber', { example: '5550000' }, { isFresh: true }), 'not', '5550000'],
  RENAMED: [() => value('title', { example: 'A' }, { isUpdate: true }), /^A.{4}$/],
  REPETITION: [() => played({ 'POST /a pin pinAgain': OK }), /"pin":("\w+"),"pinAgain":\1/],
}

const complaints: Record<string, Example> = {
  Ajv: [() => blamed({ message: "body must have required property 'a'" }), '<a>'],
  'whitelist of class-validator': [() => blamed({ message: ['property a should not exist'] }), '<a>'],
  'strict object of zod': [() => blamed({ message: "Unrecognized key(s) in object: 'a'" }), '<a>'],
  'Joi or mongoose': [() => blamed({ message: '"a" is required' }), '<a>'],
  'class-validator': [() => blamed({ message: ['a must be a string'] }), '<a>'],
  'own check': [() => blamed({ message: 'Missing field: a' }), '<a>'],
  ERROR_KEY: [() => blamed({ data: { type: 'Invalid' } }), 'not', '<type>'],
  ERROR_MAP: [() => blamed({ errors: { title: "can't be blank" } }), '<title>'],
  'demand for email': asksFor('must be an email', 'email'),
  'demand for UUID': asksFor('must be a UUID', 'uuid'),
  'demand for URL': asksFor('must be a URL address', 'uri'),
  'demand for date': asksFor('must be a valid ISO 8601 text', 'date-time'),
  'demand for array': asksFor('must be an array', 'array'),
  'demand for object': asksFor('Expected object', 'object'),
  'demand for boolean': asksFor('must be a boolean value', 'boolean'),
  'demand for integer': asksFor('must be a positive number', 'integer'),
  'demand for string': asksFor('must be string', 'string'),
  FORBIDDEN: asksFor('"a" is not allowed', 'null'),
  ALLOWED: asksFor('must be one of [x, y]', '["x","y"]'),
  LEAST: asksFor('must be at least 5', '"minimum":5'),
  ABOVE: asksFor('must be greater than 5', '"minimum":6'),
  MOST: asksFor('must not be greater than 5', '{"maximum":5}'),
  LENGTH: asksFor('must have at least 5 characters', 'minLength'),
  QUOTED_PATTERN: asksFor('must match pattern "^x$"', '^x$'),
}

const refusals: Record<string, Example> = {
  'other credentials': [
    () => {
      const securitySchemes = { a: { type: 'apiKey', in: 'header', name: 'key' }, b: { scheme: 'bearer' } }
      const files = api({ '/a': { post: {} } }, { components: { securitySchemes } })
      return sentFor(files, { 'POST /a': () => [401] })
    },
    '\n',
  ],
  'missing body': [() => played({ 'POST /a': [415] }), '{}'],
  taken: [() => played({ 'POST /a name=x': [409] }), /"x\w{4}"/],
  TAKEN: [() => played({ 'POST /a name=x': [400, 'exists already'] }), /"x\w{4}"/],
  'invalid field': [() => played({ 'POST /a b': [400, '"b" must be one of [x]'] }), '"b":"x"'],
  DEMANDED: [() => played({ 'POST /a b': [400, '"c" is required'] }), '"c":'],
  'other reference': [
    () => played({ 'GET /books': [200, [{ id: 7 }, { id: 8 }]], 'POST /a bookId c?': [400, 'no such book'] }),
    '"bookId":"8","c"',
  ],
  'fewer fields': [() => played({ 'POST /a b c?': [400] }), /\{"b":"\w+"\}/],
  CART: [() => played({ 'POST /orders': OK, 'DELETE /cart': OK }), /^DELETE/],
  ENDS_LOGIN: [() => played({ 'DELETE /me': OK, 'DELETE /a': OK }), /^DELETE \/a/],
}

const users: Record<string, Example> = {
  ADMIN: [() => played({ 'POST /admin/signup password': OK, 'POST /signup password': OK }), /^POST \/signup/],
  CSRF_ROUTE: [() => played({ ...SIGN_UP, 'GET /csrf-token': OK }), /^GET/],
  RESEND: [() => played({ ...SIGN_UP, 'POST /resend-email': OK }), /resend[^]*signup/],
  INVITATION: [() => played({ 'POST /invitations/accept token': OK }, MAIL), 'abcd'],
  WHO_AM_I: [() => played({ ...SIGN_UP, 'GET /me': [200, { id: 7 }], 'DELETE /users/{id}': OK }), '/users/7'],
  SELF: [() => userAfter({ user: { id: 7 } }).fields.get('id'), '7'],
  ACCESS: [() => userAfter({ authToken: 'abc' }).token, 'abc'],
  JWT: [() => userAfter({ result: 'eyJa.b.c' }).token, 'eyJa.b.c'],
  CSRF: [() => userAfter({}, { 'set-cookie': ['XSRF-TOKEN=a'] }).isLoggedIn, 'false'],
  RESET_MAIL: [() => mailed({ text: 'code 1111' }, { text: 'reset code 2222' }), '["1111"'],
  ENVELOPE: [() => mailed({ subject: 'Your code', date: '2030', text: '1111' }), '1111'],
  TOKEN_IN_QUERY: [() => mailed({ text: 'http://x/?hash=abcd' }), 'abcd'],
  TOKEN_IN_PATH: [() => mailed({ text: 'http://x/verify/0123456789abcdef' }), '0123'],
  TOKEN_IN_TEXT: [() => mailed({ text: 'Your code is 481516' }), '481516'],
}

const documents: Record<string, Example> = {
  SKIPPED: [() => routesIn({ 'a.http': 'POST /a', 'vendor/b.http': 'POST /b' }), 'not', '/b'],
  DOCUMENT_MARK: [() => routesIn(api({ '/a': { post: {} } })), 'POST /a'],
  PRODUCTION: [
    () =>
      http('POST /a\n\n"{{b}}"', {
        'prod.json': { _postman_variable_scope: '', values: [{ key: 'b', value: 'secret' }] },
      }),
    'not',
    'secret',
  ],
  LOCAL: [
    () => http('POST /a\n\n"{{b}}"', { 'http-client.env.json': { live: { b: 'far' }, dev: { b: 'near' } } }),
    'near',
  ],
  API_PREFIX: [() => routeKey('GET /api/v1/a') === routeKey('GET /a'), 'true'],
  DOCUMENT_TOOL: [() => servedAt('/swagger.json', `require('hapi-swagger')`), '/served'],
  DOCUMENT_PATH: [() => servedAt('/spec/openapi', `app.get('/spec/openapi', send)`), '/served'],
  SECRET_PARAMETER: [
    () => sentFor(api({ '/a': { get: { parameters: [{ in: 'query', name: 'token' }] } } }), {}),
    '?token=',
  ],
  PREFIX_VARIABLE: [() => routesIn({ 'a.http': '@version = v1\nPOST /{{version}}/a' }), '/v1/a'],
  WRITTEN_ID: [() => routesIn({ 'a.http': 'PUT /a/7' }), '/a/{id}'],
  CREDENTIAL_HEADER: [() => http('POST /login\n###\nPOST /b\nAuthorization: Token old'), 'not', 'Bearer'],
  TOKEN_VARIABLE: [() => http('@jwt = old\nPOST /login\n###\nPOST /a\nAuthorization: {{jwt}}'), '/a t1'],
  LINK_VARIABLE: [() => http('POST /books\n###\nPOST /a\n\n"{{bookId}}"'), '"7"'],
  HEALTH: [() => located('/health', '/books'), '/api/books'],
}

export const EXAMPLES = {
  ...roles,
  ...links,
  ...memory,
  ...values,
  ...complaints,
  ...refusals,
  ...users,
  ...documents,
}
