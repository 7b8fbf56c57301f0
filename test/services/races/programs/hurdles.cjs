// A service without a document, whose names and messages are in Indonesian. Each route has another hurdle. LIMIT is `time`, `memory` or empty.
const { randomInt, randomUUID } = require('node:crypto')
const express = require('express')

const pool = new (require('pg').Pool)({ connectionString: 'postgres://postgres@db/postgres' })
pool.on('error', () => {})
const sql = async (text, ...values) => (await pool.query(text, values)).rows
const mail = require('nodemailer').createTransport({ host: 'mail', port: 25, ignoreTLS: true })
const app = express().use(express.json())
const refuse = (status, body = {}) => Promise.reject(Object.assign(new Error('tidak'), { status, body }))
const invalid = (name, reason) => refuse(400, { invalidParams: [{ name, reason }] })

let counted = []
app.use((request, response, next) => {
  if (process.env.LIMIT === 'time') counted = counted.filter((time) => time > Date.now() - 8000)
  if (process.env.LIMIT && counted.length >= 25) return response.sendStatus(429)
  counted.push(Date.now())
  return next()
})

async function signedIn({ headers }, _, next) {
  const [user] = await sql('SELECT 1 FROM sesi WHERE kunci = $1', headers.authorization?.slice(7) ?? '')
  if (user === undefined) await refuse(401)
  next()
}

app.post('/daftar', async (req, res) => {
  const { surel, sandi, nomor } = req.body
  if (!String(surel).includes('@')) await invalid('surel', 'salah')
  if (!/^07[2-4]\d{6}$/.test(nomor)) await invalid('nomor', 'salah')
  await sql('INSERT INTO orang (surel, sandi) VALUES ($1, $2)', surel, sandi)
  res.json({})
})

app.post('/masuk', async (req, res) => {
  const { surel, sandi } = req.body
  const angka = randomInt(100_000, 999_999)
  const found = await sql(
    'UPDATE orang SET angka = $3 WHERE surel = $1 AND sandi = $2 RETURNING 1',
    surel,
    sandi,
    angka,
  )
  if (found.length === 0) await refuse(401)
  await mail.sendMail({ from: 'toko@example.com', to: surel, text: `Masukkan ${angka} sekarang` })
  res.json({})
})

app.post('/lanjut', async (req, res) => {
  const { surel, angka } = req.body
  const [user] = await sql('SELECT 1 FROM orang WHERE surel = $1 AND angka = $2', surel, String(angka))
  if (user === undefined) await refuse(401)
  res.json((await sql('INSERT INTO sesi VALUES ($1) RETURNING kunci', randomUUID()))[0])
})

// Only the table says which fields this route takes.
const store = (row) =>
  sql(
    'INSERT INTO rak (label, lebar) SELECT label, lebar FROM json_populate_record(null::rak, $1) RETURNING id',
    row,
  )
app.post('/rak', signedIn, async (req, res) => res.json((await store(req.body))[0]))

app.post('/nota', signedIn, async (req, res) => {
  if (req.body.kupon?.length !== 7) await invalid('kupon', 'panjangnya harus 7 huruf')
  res.json((await sql('INSERT INTO nota DEFAULT VALUES RETURNING id'))[0])
})

app.put('/rak/:id/nota', signedIn, async (req, res) => {
  const [shelf] = await sql('SELECT 1 FROM rak WHERE id = $1', Number(req.params.id) || 0)
  const [note] = shelf ? await sql('SELECT 1 FROM nota WHERE id = $1', Number(req.body.id) || 0) : []
  if (note === undefined) await refuse(404)
  await sql('UPDATE nota SET rak = $1 WHERE id = $2', req.params.id, req.body.id)
  res.json({})
})

// The first value that is sent is the stored one.
app.put('/nota/:id/jumlah', signedIn, async (req, res) => {
  const id = Number(req.params.id) || 0
  const found = await sql('UPDATE nota SET qty = $2 WHERE id = $1 RETURNING 1', id, req.body.qty)
  res.sendStatus(found.length > 0 ? 200 : 404)
})

// Only a provider sets the state `lunas`.
app.post('/nota/:id/kembali', signedIn, async (req, res) => {
  const [note] = await sql('SELECT * FROM nota WHERE id = $1', Number(req.params.id) || 0)
  if (note?.tahap !== 'lunas') await refuse(note ? 409 : 404)
  await sql(`UPDATE nota SET tahap = 'batal', dibayar = dibayar + 1 WHERE id = $1`, note.id)
  res.json({})
})

// The members of a shelf are users of a second kind.
app.post('/rak/:id/anggota', signedIn, async (req, res) => {
  await sql(
    'INSERT INTO anggota (rak, nama, pin) VALUES ($1, $2, $3)',
    Number(req.params.id) || 0,
    req.body.nama,
    req.body.pin,
  )
  res.json({})
})
app.post('/rak/:id/pintu', async (req, res) => {
  const { nama, pin } = req.body
  const [found] = await sql(
    'UPDATE anggota SET token = $3 WHERE nama = $1 AND pin = $2 RETURNING token',
    nama,
    pin,
    randomUUID(),
  )
  res.json(found ?? (await refuse(401)))
})
app.post('/hadir', async ({ headers }, res) => {
  const found = await sql(
    'UPDATE anggota SET hadir = hadir + 1 WHERE token = $1 RETURNING 1',
    headers.authorization?.slice(7),
  )
  res.sendStatus(found.length > 0 ? 200 : 403)
})

app.use((error, _request, response, _next) => response.status(error.status ?? 500).json(error.body ?? {}))

pool
  .query(
    `CREATE TABLE IF NOT EXISTS orang (id serial PRIMARY KEY, surel text UNIQUE, sandi text, angka text);
    CREATE TABLE IF NOT EXISTS sesi (kunci text PRIMARY KEY);
    CREATE TABLE IF NOT EXISTS rak (id serial PRIMARY KEY, label text NOT NULL, lebar int NOT NULL);
    CREATE TABLE IF NOT EXISTS anggota (id serial PRIMARY KEY, rak int REFERENCES rak, nama text, pin text, token text, hadir int DEFAULT 0);
    CREATE TABLE IF NOT EXISTS nota (id serial PRIMARY KEY, rak int, qty int DEFAULT 1, dibayar int DEFAULT 0,
      tahap text DEFAULT 'baru' CHECK (tahap IN ('baru', 'batal', 'lunas')))`,
  )
  .then(
    () => app.listen(3000),
    () => process.exit(1),
  )
