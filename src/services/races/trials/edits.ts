/** A change of the data has the form of a request. So it has links, and stands among the requests that lead to a finding. */
import type { DataEdit } from '../../../hosting/server/server-data.js'
import { fieldsOf, type HttpAnswer, type HttpRequest, jsonIn } from '../../requests/index.js'

const EDIT = 'EDIT'
const SCHEME = 'table:/'

/** @param sentence - says what it changes, in place of a route */
export const editOf = ({ table, ...cells }: DataEdit, sentence: string): HttpRequest => ({
  route: sentence,
  method: EDIT,
  url: tableUrl(table),
  headers: {},
  body: JSON.stringify(cells),
})

export const tableUrl = (table: string): string => SCHEME + encodeURI(table)
export const isEdit = ({ method }: Pick<HttpRequest, 'method'>): boolean => method === EDIT

/** Carries out an edit. Its status is 409 if the server refuses it. */
export async function applyEdit(
  service: { edit(edit: DataEdit): Promise<boolean> },
  { url, body = '' }: HttpRequest,
): Promise<HttpAnswer> {
  const { values, where } = fieldsOf(jsonIn(body))
  const edit = {
    table: decodeURI(url.slice(SCHEME.length)),
    values: fieldsOf(values),
    where: where === undefined ? undefined : fieldsOf(where),
  }
  return { status: (await service.edit(edit)) ? 200 : 409, headers: {}, text: '' }
}
