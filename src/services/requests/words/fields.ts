/** Guesses about the names of fields, parameters and variables. Each has an example in test/services/requests/examples.ts. */
import { Words } from '../rules.js'

/** Matches the plain name of a password. */
export const PASSWORD = /password|^pass(wd)?$|^pwd$/
/** Matches the plain names of the fields that identify a user. */
export const IDENTITY =
  /^(user)?(email|login)(address)?$|^(username|identifier|identity|handle|phone(number)?|mobile)$|emailor|oremail/
/** A password that the user has already. */
export const CURRENT = new Words('old current existing')
/** A password that the user chooses now. */
export const CHOSEN = new Words('new confirm*')
/** Matches the part of a plain name that makes it the repetition of another field. */
export const REPETITION = /confirm(ation|ed)?|repeat(ed)?|again|retype|(?<=password)2/
/** A secret that comes in a mail. */
export const MAILED = new Words('*token *code hash otp')
/** A token, which an answer or a mail has brought. */
export const TOKEN = new Words('*token(s)')
/** The token with which a login is extended. */
export const REFRESH_TOKEN = new Words('refresh')
/** Must be new in each request, although its name is that of an id. */
export const REQUEST_KEY = new Words(
  'idempotency xidempotency requestid xrequestid correlationid xcorrelationid',
)

/** Matches the name of a field that refers to a thing. */
export const ID = /(^_?|[a-z\d]_|-)(id|uuid|ID)s?$|[a-z\d](Id|ID|Uuid|UUID)s?$|[a-z]_?[sS]lug$/
/** Matches an example that is an id: of MongoDB, a UUID, a CUID or a variable. */
export const LOOKS_LIKE_ID = /^([\da-f]{24}|[\da-f]{8}-[\da-f-]{27}|c[a-z\d]{24}|\{\{.*\}\})$/i
/** Matches a description that says that a field holds an id. */
export const MENTIONS_ID = /\b(id|objectid)s?\b/i
/** Refers to a thing like an id, unless the request creates that thing. */
export const CODE = new Words('*code *token sku key apikey')
/** A code of the world, not of the service. */
export const PUBLIC_CODE = new Words('zip* post postal pin country currency phone area lang*')
/** Matches the plain name of a thing that may be a user. */
export const PERSON =
  /(user|author|owner|member|customer|profile|friend|assignee|recipient|receiver|sender|participant|follow(ee|er|ing)?)$/
/** The user who asks, even in a route about another. */
export const SENDER = new Words('sender author owner from source')
/** The second of two things of one kind. */
export const DESTINATION = new Words('to dest destination target recipient receiver other second')
/** The start of a period. */
export const START = /^(start|valid|active)s?(date|at|time|from)$/

/** Matches the plain names of supplies and demands. They are 1, so that two requests compete for the last piece. */
export const SCARCE =
  /^(initial|available|total|max|in|countin|quantityin|numberof)?(stock|inventory|capacity|quantity|qty|seats|tickets|slots|spots|copies|attendees|participants|uses|redemptions|usagelimit)(quantity|count|available)?$/
/** A number that other requests use up or compare with, so 1 would be too small. */
export const PLENTY = new Words('stock balance capacity *price *total limit max* seats available age')
/** Services refuse the year 1. */
export const YEAR = new Words('year')
/** A threshold, such as the least value of an order, only makes later requests fail. */
export const THRESHOLD = /^min(imum)?[A-Z_]/
/** A flag that hides a thing from later requests if it is true. */
export const HIDING = new Words('delet* archiv* block* disabl* complet* done private draft')
/** A choice in which an administrator reaches more routes. */
export const ROLE = new Words('role(s)')
/** A choice that an update moves on from its first value. */
export const STATE = new Words('state status')
/** Matches a field without a type that is a flag. */
export const FLAG = /^(is|has)[A-Z_]|^(completed|done|active|published)$/
/** A field without a type that is a number. */
export const NUMERIC = new Words('*price *amount quantity stock rating capacity age qty')
/** Matches what generators of documents write in place of an example. */
export const BLANK = /^(string|any|<[\w-]+>|)$/
/** An address, even without a format. */
export const EMAIL = new Words('*email emailaddress')
/** Unique among users, so its example works only once. */
export const UNIQUE = new Words('username login handle nickname slug')
/** May be unique, so its example is varied after a conflict. */
export const MAYBE_UNIQUE = new Words('*name title *code sku key label isbn phone mobile number reference')
/** A phone number, which may be unique although its code of a country is not. */
export const PHONE = new Words('*phone mobile')
/** An update changes it, so that it writes something. */
export const RENAMED = new Words('name title')
/** Matches the name of a date. */
export const DATE = /(^d|_d|D)ate(time|Time)?$|[a-z](At|_at)$|^(dob|birthday|deadline)$|^date[A-Z_]/
/** A date long ago. */
export const BIRTH = new Words('birth* dob')
/** A date that must follow the other dates of its request. */
export const END = new Words('end(s) ended ending expir* until to out checkout due deadline return*')
/** A date that must not lie in the future. */
export const PRESENT = new Words('creat* updat* publish* valid*')

/** A variable in a path that holds a fixed part of it, not an id. */
export const PREFIX_VARIABLE = /^(api)?(prefix|version|base(path|url)?|path)$/
/** Matches a part of a written path that is an id. */
export const WRITTEN_ID = /^(\d+|[\da-f]{24}|[\da-f]{8}-[\da-f-]{27})$/i
/** Matches a header that carries a token. */
export const CREDENTIAL_HEADER = /^authorization$|^(x-)?(auth|access)?-?token$/
/** A variable for the access token, whose value in a document has expired. */
export const TOKEN_VARIABLE = new Words('token accesstoken authtoken bearertoken jwttoken usertoken jwt')
/** Matches the plain name of a variable that takes its value from an answer. */
export const LINK_VARIABLE = /(id|slug|code|token|key|number)$/
/** Matches an optional parameter of a query without which its route does nothing. */
export const SECRET_PARAMETER = /token|^(code|hash)$/i
