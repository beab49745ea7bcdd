/**
 * Expands variables as Compose does: `$A`, `${A}`, `${A:-default}`, `${A:+other}`, `${A:?error}`, the
 * last three also without the colon, and `$$`. The CLI compares each result with Compose's own
 * before it lets the leader rely on this.
 */

export type Values = ReadonlyMap<string, string>;

export type Expansion =
  | { readonly text: string }
  /** The template has no default for this variable, which is unset, or empty despite `:?`. */
  | { readonly missing: string };

interface Reference {
  readonly name: string;
  /** Like `:-`. Empty for a plain variable. */
  readonly operator: string;
  readonly operand: readonly Part[];
}

type Part = string | Reference;

const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(\}|:?[-+?]))/g;
/** Deeper defaults stay text. */
const MAX_DEPTH = 16;
/** A cluster expands these in a task's environment. */
const PLACEHOLDER = /\{\{[^}]*\.(?:Service|Node|Task)\b/;

function parse(template: string, depth = 0): readonly Part[] {
  const parts: Part[] = [];
  let at = 0;
  for (const match of depth < MAX_DEPTH ? template.matchAll(REFERENCE) : []) {
    if (match.index < at) continue;
    const [whole, bare, name = bare, operator = "}"] = match;
    const start = match.index + whole.length;
    const end = operator === "}" ? start : closingBrace(template, start);
    if (end === undefined) break;
    parts.push(template.slice(at, match.index));
    if (name === undefined) parts.push("$");
    else if (operator === "}") parts.push({ name, operator: "", operand: [] });
    else parts.push({ name, operator, operand: parse(template.slice(start, end - 1), depth + 1) });
    at = end;
  }
  return [...parts, template.slice(at)];
}

/** Returns the position after the brace that closes the one before `start`. */
function closingBrace(template: string, start: number): number | undefined {
  for (let [at, open] = [start, 1]; at < template.length; at++) {
    if (template[at] === "{") open++;
    else if (template[at] === "}" && --open === 0) return at + 1;
  }
  return undefined;
}

export function namesIn(template: string): readonly string[] {
  const namesOf = (parts: readonly Part[]): readonly string[] =>
    parts.flatMap((part) =>
      typeof part === "string" ? [] : [part.name, ...namesOf(part.operand)],
    );
  return template.includes("$") ? namesOf(parse(template)) : [];
}

/** @param maxLength a longer text is cut soon after this length, so that no template fills the memory */
export function expand(template: string, values: Values, maxLength = 1 << 20): Expansion {
  let text = "";
  const append = (parts: readonly Part[]): string | undefined => {
    for (const part of parts) {
      if (typeof part === "string") text += part;
      const missing = typeof part === "string" ? undefined : appendValue(part);
      if (missing !== undefined || text.length > maxLength) return missing;
    }
    return undefined;
  };
  const appendValue = ({ name, operator, operand }: Reference): string | undefined => {
    const value = values.get(name);
    const counts = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith("+")) return counts ? append(operand) : undefined;
    if (counts) return append([value]);
    return operator.endsWith("-") ? append(operand) : name;
  };
  const missing = append(parse(template));
  return missing === undefined ? { text } : { missing };
}

/** Writes a text so that a cluster, which expands `{{.Task.Slot}}` in the environment, leaves it as it is. */
export function withLiteralBraces(text: string): string {
  return text.replaceAll("{{", '{{"{{"}}');
}

/** Expands an entry of `environment`. The file's placeholders work, and those in a value stay text. */
export function expandEntry(template: string, values: Values): Expansion {
  if (PLACEHOLDER.test(template)) {
    const literal = [...values].map(([name, value]) => [name, withLiteralBraces(value)] as const);
    return expand(template, new Map(literal));
  }
  const expanded = expand(template, values);
  return "text" in expanded ? { text: withLiteralBraces(expanded.text) } : expanded;
}
