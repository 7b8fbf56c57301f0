import { KEYWORDS } from './clock.js'
import { created } from './replacement.js'
import { ownSettings } from './translate.js'

const CLOCKS = String.raw`(?<![.\w]|\mas\s+)(${Object.keys(KEYWORDS).join('|')})\M`
const LIMITS = Object.keys(ownSettings).join('|')

/** Patterns in code, with their replacements. */
const RULES: readonly (readonly [string, string])[] = [
  [String.raw`${CLOCKS}(?!\s*[(])`, String.raw`pg_catalog.\1()`],
  [CLOCKS, String.raw`pg_catalog.\1`],
  [String.raw`^(\s*(?:re)?set\s+(?:local\s+|session\s+)?)(${LIMITS})\M`, String.raw`\1seedbed.\2`],
  [
    String.raw`\mtablesample\s+(system_\w+)\s*[(]`,
    String.raw`TABLESAMPLE system (pg_catalog.seedbed_refuse('TABLESAMPLE \1')::real + `,
  ],
  [
    String.raw`\mtablesample\s+\w+\s*[(][^()]*[)](?!\s*repeatable)`,
    String.raw`\& REPEATABLE (pg_catalog.random())`,
  ],
]

/** Creates the function that does the work of `translated` for the SQL of an `EXECUTE`, which is known only when it runs. */
export const dynamicSql: string = created('seedbed_sql(text) RETURNS text STRICT', {
  language: 'plpgsql',
  body: String.raw`DECLARE rest text := $1; result text := ''; code text; tag text; other text; BEGIN
    IF rest !~* 'current_|localtime|tablesample|${LIMITS}' THEN RETURN rest; END IF;
    WHILE rest <> '' LOOP
      code := substring(rest, $r$^(?:[^'"$-]|-(?!-)|[$](?!(?:[a-zA-Z_]\w*)?[$]))*$r$);
      rest := substr(rest, length(code) + 1);
      -- A string, a quoted name or a comment follows.
      tag := substring(rest, '^[$](?:[a-zA-Z_]\w*)?[$]');
      other := CASE WHEN tag IS NOT NULL THEN tag || split_part(rest, tag, 2) || tag
        WHEN code ~* '\me$' THEN substring(rest, $r$^'(?:[^'\\]|\\.|'')*'$r$) END;
      other := left(rest, length(coalesce(other, substring(rest, $r$^(?:(?:'[^']*')+|"[^"]*"|--[^\n]*|.)$r$), '')));
      rest := substr(rest, length(other) + 1);
      IF code ~* '\m(as|do)\s*$' AND tag IS NOT NULL THEN
        other := tag || pg_catalog.seedbed_sql(split_part(other, tag, 2)) || tag;
      ELSIF code ~* '\m(as|do)\s*$' AND other LIKE '''%''' THEN
        other := quote_literal(pg_catalog.seedbed_sql(replace(substr(other, 2, length(other) - 2), '''''', '''')));
      END IF;
      ${RULES.map(([pattern, by]) => `code := regexp_replace(code, $r$${pattern}$r$, $r$${by}$r$, 'gi');`).join('\n')}
      result := result || code || other;
    END LOOP;
    RETURN result;
  END`,
})
