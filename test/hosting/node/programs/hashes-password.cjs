// Hashes a password with both packages. With an argument, it ends before the hashes are done.
async function main() {
  const hashes = Promise.all([
    require('bcrypt').hash('x', 4),
    require('argon2').hash('x', { memoryCost: 1024 }),
  ])
  if (process.argv[2]) setImmediate(() => process.exit())
  console.log(...(await hashes))
}
void main()
