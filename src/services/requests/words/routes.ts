/** Guesses about the words in paths. Each has an example in test/services/requests/examples.ts. */
import { Words } from '../rules.js'

/** Ends a login, so later requests would fail. */
export const LOGOUT = new Words('*logout* logoff signout revoke')
/** Exchanges a refresh token. */
export const REFRESH = new Words('refresh renewtoken')
/** With a token, sets a new password. */
export const RESET = new Words('reset recover* forgot* password(s)')
/** With a token, confirms an address. */
export const CONFIRM = new Words('verif* confirm* activat* *otp')
/** What such a route confirms is a payment, and its token is not in a mail. */
export const PAYMENT = new Words('pay payment(s) order(s)')
/** Creates a user. */
export const SIGN_UP = new Words('register* registration(s) *signup*')
/** Logs in. */
export const LOGIN = new Words('login* *login *signin authenticate*')
/** Follows a sign-up or a login, and only says how it is done, as in `/login/email`. */
export const WAY = new Words('email local user password')
/** With a password, logs in. */
export const SESSION = new Words('auth authentication session(s) *token(s) jwt local')
/** With a password, creates a user. */
export const PEOPLE = new Words('user(s) account(s) customer(s) member(s) client(s)')
/** Follows the name of what it creates, as in `/users/new`. */
export const CREATING = new Words('create new add')
/** Asks for a mail, if the path also has a word of `MAIL_TOPIC`. */
export const ASKS_FOR_MAIL = new Words(
  'forgot* recover* reset resend sendverif* sendemail sendpassword requestverif* requestemail requestpassword',
)
/** Tells `/password/reset` from `/game/reset`. */
export const MAIL_TOPIC = new Words('password pass *mail verif*')
/** With a password or an address, changes how a user logs in. */
export const ACCOUNT = new Words('me user(s) account(s) profile email')
/** Changes how a user logs in, or what it may do. */
export const SECURITY = new Words('password(s) role(s) 2fa mfa totp')
/** Ends a thing that later requests need. */
export const ENDING = new Words(
  'flush purge wipe delete remove clear cancel archive reject decline ban block suspend leave close reset disable deactivate',
)
/** Matches a word that undoes what another route has done, such as `unfollow`. */
export const UNDOING = /^un(?!it|iq|iv|der)./
/** Uses up what other routes have prepared. */
export const FINISHING = new Words(
  'checkout* order(s) pay *payment* payout(s) purchase(s) submit complete finish withdraw* transfer(s)',
)
/** Matches a path that fills or empties the whole database, or ends the program. */
export const MAINTENANCE =
  /\/(seed|seeder|(reset|drop|flush|wipe|clear|seed)[-_]?(db|database|data)|shutdown|maintenance[-_]mode|(admin|system)\/maintenance)(\/|$)/i

/** An administrator's sign-up is seldom public, so it is tried later. */
export const ADMIN = new Words('admin(s) administrator')
/** Hands out a token against forged requests. A browser gets it before it writes. */
export const CSRF_ROUTE = new Words('csrf* xsrf*')
/** Sends the mail with which an address is confirmed. */
export const RESEND = new Words('resend sendverif* sendconfirm* sendactivat*')
/** An invitation brings its token in a mail. */
export const INVITATION = new Words('invit*')
/** Answers with the user who asks, whose id a login may not have named. */
export const WHO_AM_I = new Words('me profile currentuser user whoami')
/** Matches a path that may end a login. Those that live in the memory of a service are not restored, so it is sent last. */
export const ENDS_LOGIN = /password|\/(me|users?|accounts?)(\/\{[^}]*\})?$/i
/** Its items can be removed only before the checkout. */
export const CART = new Words('cart(s) basket(s)')
/** Often stands outside the prefix of the other routes, so it says little about their address. */
export const HEALTH = new Words('health* status ping metrics docs')

/** Asks for the user's password as a proof, not for a new one. */
export const NEEDS_PROOF = new Words('*mail(s) 2fa mfa delete')
/** Takes the address of the user who asks. */
export const ABOUT_ONESELF = new Words('password pass verif* confirm* *otp resend forgot* magic*')
/** Is about another user. It also applies to the names of fields. */
export const ABOUT_ANOTHER = new Words(
  'follow* unfollow friend* unfriend block* unblock invit* member* share* chat(s) message(s) recipient(s) receiver(s) assignee(s) participant(s) target collaborator(s)',
)
/** Is of use only after its start. Other things, such as bookings, must start in the future. */
export const PERIOD = new Words('coupon(s) promo* discount(s) voucher(s) auction(s) poll(s)')
/** Takes the code of an existing thing, although it writes. */
export const USING = new Words('apply redeem use validate check* join accept claim')
/** Names no resource, so the part before it says what a route is about. */
export const NO_RESOURCE =
  /^(api|v\d+|create|add|new|all|list|get|update|my|search|admin|edit|delete|remove|by(id)?|\w?)$/
/** Documents differ in whether their routes include this prefix. */
export const API_PREFIX = / (\/api)?(\/v\d+)?/
