/** Guesses about the words in answers and mails. Each has an example in test/services/requests/examples.ts. */
import { Words } from '../rules.js'

/** Matches a refusal because a unique value exists. */
export const TAKEN = /already|duplicate|taken|unique|in use/i
/** Matches a complaint about a field that must be sent. */
export const DEMANDED = /requir|empty|missing|must|blank|expected/i
/** Matches a complaint about a field that must not be sent. */
export const FORBIDDEN = /should not exist|not allowed(?! to be)|unrecognized|unknown (field|key|prop)/i
/** Matches the list of allowed values in a complaint. */
export const ALLOWED =
  /(?:one of(?: the following values)?|enum value\. Expected|allowed values):? *\[?(.+?)(?:\]|, received|$)/i
/** Matches the lower limit in a complaint. */
export const LEAST =
  /(?:at least|longer than(?: or equal to)?|greater than(?: or equal to)?|not (?:be|have) (?:less|fewer) than|min(?:imum)?(?: of)?|between|>=?) ?(\d+)/i
/** Matches a lower limit that is not allowed itself. */
export const ABOVE = /greater than \d|> ?\d/
/** Matches the upper limit in a complaint. */
export const MOST =
  /(?:at most|(?<!not be )(?:shorter|less) than(?: or equal to)?|not (?:be |have )?(?:greater than|more than|exceed)|max(?:imum)?(?: of)?|between \d+ and|<=?) ?(\d+)/i
/** The limits of such a complaint are lengths. */
export const LENGTH = new Words('char* length long*')
/** Matches the pattern that a complaint quotes. */
export const QUOTED_PATTERN = /(?:match|pattern:?) (?:pattern )?["/](.+)["/]/
/** A key of an error that is not the name of a field. */
export const ERROR_KEY = new Words(
  'message msg error(s) detail(s) code status statuscode type title stack name path timestamp data body suberrors correlationid success reason description issues formerrors',
)
/** Holds complaints by field, even for fields such as `name` and `title`. */
export const ERROR_MAP = new Words('error(s) detail(s) message(s) field(s)')

/** Matches an answer that consists of an id. */
export const BARE_ANSWER = /^(?=.*\d)[\w-]{1,40}$/
/** Matches the plain name of an object that describes the user who has logged in. */
export const SELF = /^(|data|result|user|account|customer|profile)$/
/** Matches the plain name of an access token. */
export const ACCESS =
  /^(access|auth|authentication|session|bearer|jwt|user|api|id)?token$|^(jwt|access|apikey)$/
/** Matches the name of a token against forged requests, which alone is no login. */
export const CSRF = /[cx]srf/i
/** Matches a JSON Web Token, which is an access token under any name. */
export const JWT = /\beyJ[\w-]+\.[\w-]+\.[\w-]+/

/** Matches a mail whose token resets a password. */
export const RESET_MAIL = /reset|forgot|recover|password-?change/i
/** A part of a mail whose numbers look like tokens. */
export const ENVELOPE = new Words('messageid date id headers')
/** Matches a token in the query of a link. */
export const TOKEN_IN_QUERY = /[?&](?:amp;)?\w*(?:token|hash|code|key|otp)\w*=([\w.~%+-]{4,})/gi
/** Matches a token at the end of the path of a link. */
export const TOKEN_IN_PATH = /https?:\/\/[^\s"'<>]{1,300}\/((?=[\w.~-]*\d)[\w.~-]{16,})(?=[\s"'<>?\\)\]]|$)/g
/** Matches a token after a word that announces it. */
export const TOKEN_IN_TEXT =
  /(?:code|otp|pin|token)\b(?:<[^<>]{0,300}>|[^\d<]){0,80}?\b(\d{4,8}|(?=[\w.-]*\d)[\w.-]{16,}|(?=[A-Z]*\d)[A-Z\d]{6,10})\b/gi
