// Answers each type of request with the fields that its argument gives as JSON.
const answers = JSON.parse(process.argv[2])
require('readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { src, dest, body } = JSON.parse(line)
    const answer = { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...answers[body.type] }
    console.log(JSON.stringify({ src: dest, dest: src, body: answer }))
  })
