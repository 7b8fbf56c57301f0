import { notSimulated } from '../../../src/hosting/server/internal.js'

/** The new body of a function of PostgreSQL or of an extension. Its parameters, its result and its volatility stay. */
export interface Replacement {
  readonly body: string
  /** Default: `sql`. */
  readonly language?: 'plpgsql'
}

/** Replacements by the signature of their function, such as `age(timestamptz)`. */
export type Replacements = Readonly<Record<string, Replacement>>

/** The error of a refused feature ends with these words. */
const NOT_SIMULATED = 'is not simulated by seedbed'

/** Returns an SQL expression of the type text that fails with the error for a refused feature. */
export const refusal = (feature: string): string => `pg_catalog.seedbed_refuse('${feature}')`

/** Records the refused feature if this is the message of its error. The server itself raises these errors. */
export function recordRefusal(message: string): void {
  if (message.endsWith(` ${NOT_SIMULATED}`)) notSimulated(message.slice(0, -NOT_SIMULATED.length - 1))
}

/** Returns a statement that creates a function in the catalog. */
export const created = (head: string, { body, language }: Replacement): string =>
  `CREATE FUNCTION pg_catalog.${head} LANGUAGE ${language ?? 'sql'} AS $seedbed$${body}$seedbed$`

/**
 * Creates the functions that replace others. The original stays available as `pg_catalog.seedbed_NAME`. A built-in function is renamed, because PostgreSQL calls
 * it by its number and ignores a new body. A function of an extension is copied, because defaults and triggers may refer to it.
 */
export const tools: readonly string[] = [
  created('seedbed_refuse(text) RETURNS text', {
    language: 'plpgsql',
    body: `BEGIN RAISE feature_not_supported USING MESSAGE = $1 || ' ${NOT_SIMULATED}'; END`,
  }),
  created('seedbed_copy(own oid) RETURNS void', {
    language: 'plpgsql',
    body: `DECLARE f pg_proc; BEGIN
      SELECT * INTO f FROM pg_proc WHERE oid = own;
      EXECUTE format('CREATE OR REPLACE FUNCTION pg_catalog.%I(%s) RETURNS %s LANGUAGE c STRICT AS %L, %L',
        'seedbed_' || f.proname, pg_get_function_arguments(own), pg_get_function_result(own), f.probin, f.prosrc);
    END`,
  }),
  created('seedbed_replace(own oid, language text, body text) RETURNS void', {
    language: 'plpgsql',
    body: `DECLARE f pg_proc; head text; BEGIN
      SELECT * INTO f FROM pg_proc WHERE oid = own;
      head := format('%s.%I', f.pronamespace::regnamespace, f.proname);
      IF own < 16384 THEN
        EXECUTE format('ALTER FUNCTION %s RENAME TO %I', own::regprocedure, 'seedbed_' || f.proname);
      END IF;
      -- PL/pgSQL rejects a parameter with the name of a result.
      UPDATE pg_proc SET proargnames = array_fill(''::text, ARRAY[pronargs]) || proargnames[pronargs + 1:]
        WHERE oid = own AND language = 'plpgsql' AND proargnames[:pronargs] && proargnames[pronargs + 1:];
      EXECUTE format('CREATE OR REPLACE FUNCTION %s(%s) RETURNS %s LANGUAGE %s %s %s AS %L',
        head, pg_get_function_arguments(own), pg_get_function_result(own), language,
        CASE f.provolatile WHEN 'v' THEN 'VOLATILE' ELSE 'STABLE' END, CASE WHEN f.proisstrict THEN 'STRICT' END, body);
      IF NOT has_function_privilege('public', own, 'EXECUTE') THEN
        EXECUTE format('REVOKE ALL ON FUNCTION %s(%s) FROM PUBLIC', head, pg_get_function_identity_arguments(own));
      END IF;
    END`,
  }),
]

/**
 * Returns PL/pgSQL that replaces some functions and refuses others. It skips those that this version lacks.
 *
 * @param among - a query for the candidates, with the columns of `pg_proc`
 * @param refused - matches the names of the functions to refuse
 */
export function replacing(among: string, replacements: Replacements, refused: RegExp): string {
  const rows = Object.entries(replacements).map(([signature, { body, language = 'sql' }]) => {
    const [, name, types] = /^(\w+)\((.*)\)$/.exec(signature)!
    return `('${name}', '{${types}}'::regtype[], '${language}', $body$${body}$body$)`
  })
  return `
    PERFORM pg_catalog.seedbed_replace(f.oid, r.language, r.body) FROM (${among} ORDER BY oid) f
      JOIN (VALUES ${rows.join()}) r (name, types, language, body)
      ON r.name = f.proname AND array_to_string(r.types::oid[], ' ') = f.proargtypes::text;
    PERFORM pg_catalog.seedbed_replace(f.oid, 'plpgsql', format('BEGIN PERFORM pg_catalog.seedbed_refuse(%L); END', f.proname || '()'))
      FROM (${among} ORDER BY oid) f WHERE f.proname ~ $names$${refused.source}$names$;`
}
