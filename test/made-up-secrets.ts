/** Made-up secrets, one from each source. */
export const SECRETS = {
  API_TOKEN: 'tok_Hq7Zr2Lw9Xc4Vb1Nm8Kd3Fs6Jp0Tg5Ye2Ua7Ro4Wi9Qx1Bz6',
  DB_PASSWORD: 'p@ss "Wq8" <Zt5>&é/Yk2',
  BILLING_ACCOUNT: 'acct_Mv4Rk8Tz2Hc6Lp',
  MAIL_LOGIN: 'Jd3Xn7Gw1Sb5Ue9',
  SIGNING_KEY: 'Cf6Py0Aq4Ih8Ot2Ev',
  LOADED_SECRET: 'Nb5Dg9Lx3Ru7Kz1Wm',
  PARTNER: 'prt-Zs8Ej2Ym6Qa0Vh4',
}
export const ENV = {
  API_TOKEN: SECRETS.API_TOKEN,
  DB_PASSWORD: SECRETS.DB_PASSWORD,
  PIN: '3000',
  OTHER_KEY: 'test',
}

/** Returns the names of the secrets of which a text has seven characters, also in Base64 or hexadecimal. */
export function findLeaks(text: string): string[] {
  const decoded = (text.match(/[\w+/]{12,}/g) ?? []).flatMap((run) =>
    (['base64', 'hex'] as const).map((encoding) => Buffer.from(run, encoding).toString()),
  )
  const all = [text, ...decoded].join('\n')
  const piecesOf = (value: string) =>
    value.includes(' ')
      ? ['Wq8%22', 'Zt5>', 'Zt5&gt', '/Yk2', '%2FYk2']
      : Array.from({ length: value.length - 10 }, (_, i) => value.slice(i + 4, i + 11))
  return Object.entries(SECRETS).flatMap(([name, value]) =>
    piecesOf(value).some((piece) => all.includes(piece)) ? name : [],
  )
}
