// Sends the mails that it is asked to send, with nodemailer. Each request is the options of the connection, and the mail.
const { createServer } = require('node:http')
const { createTransport } = require('nodemailer')

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  const [options, mail] = JSON.parse(text)
  const reply = await createTransport({ host: 'mail', ...options })
    .sendMail(mail)
    .then(
      ({ accepted, rejected }) => ({ accepted, rejected }),
      ({ responseCode, code }) => ({ failed: responseCode ?? code }),
    )
  response.end(JSON.stringify(reply))
}).listen(80)
