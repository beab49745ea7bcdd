/** Measures a Compose file without expanding its aliases, and stops at the first limit that it passes. */

import type { Document } from "yaml";
import {
  Composer,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  Lexer,
  Parser,
} from "yaml";

/** 500 services of 25 lines each have a quarter of these tokens, and a tenth of these values. */
export const YAML_LIMITS = {
  /** Keys, values, signs, comments and line ends. The parser takes about a second for so many. */
  tokens: 500_000,
  levels: 100,
  /** Parsers compare each key of a map with all others. */
  keys: 10_000,
  /** These two count each alias as what it stands for. */
  values: 500_000,
  characters: 32_000_000,
} as const;

/** Its message continues the name of a file. */
export class PastLimit extends Error {
  constructor(limit: number, what: string) {
    super(`has more than ${limit.toLocaleString("en")} ${what}`);
  }
}

export interface Extent {
  readonly values: number;
  readonly characters: number;
  readonly levels: number;
}

export interface Measured extends Extent {
  readonly tokens: number;
  /** The documents as plain values, without those that have errors: Compose names these. */
  readonly contents: readonly unknown[];
}

const NOTHING: Extent = { values: 0, characters: 0, levels: 0 };
const EXPANDED = "once its aliases (*NAME) are expanded";

/** Throws PastLimit. */
export function measureYaml(text: string): Measured {
  const tokens: string[] = [];
  for (const token of new Lexer().lex(text)) {
    if (tokens.push(token) > YAML_LIMITS.tokens) throw tooManyTokens();
  }
  const documents = parse(tokens);
  const anchors = new Map<string, Extent>();
  const extent = sumOf(documents.map(({ contents }) => extentOf(contents, anchors)));
  return { ...extent, tokens: tokens.length, contents: documents.flatMap(plainValueOf) };
}

export function tooManyTokens(): PastLimit {
  return new PastLimit(YAML_LIMITS.tokens, "YAML tokens (keys, values, signs and line ends)");
}

/** The composer calls itself for each level, so the parser's stack is checked before that. */
function parse(tokens: readonly string[]): readonly Document[] {
  const parser = new Parser();
  const trees = [];
  for (const token of tokens) {
    trees.push(...parser.next(token));
    // The stack also has the document, and a scalar.
    if (parser.stack.length > YAML_LIMITS.levels + 2) throw tooDeep();
  }
  const composer = new Composer({ merge: true, uniqueKeys: false, logLevel: "silent" });
  return [...composer.compose([...trees, ...parser.end()])];
}

function tooDeep(): PastLimit {
  return new PastLimit(YAML_LIMITS.levels, "levels of nesting");
}

/** @param anchors has the extent of each anchor before this node, and gets those in it */
function extentOf(node: unknown, anchors: Map<string, Extent>): Extent {
  if (isAlias(node)) return anchors.get(node.source) ?? NOTHING;
  if (isPair(node)) return sumOf([extentOf(node.key, anchors), extentOf(node.value, anchors)]);
  if (!isNode(node)) return NOTHING;
  if (isMap(node) && node.items.length > YAML_LIMITS.keys)
    throw new PastLimit(YAML_LIMITS.keys, "keys in one map");
  const inner = sumOf(isCollection(node) ? node.items.map((one) => extentOf(one, anchors)) : []);
  const extent = isScalar(node)
    ? { values: 1, characters: node.source?.length ?? 0, levels: 0 }
    : { ...inner, values: inner.values + 1, levels: inner.levels + 1 };
  if (extent.levels > YAML_LIMITS.levels) throw tooDeep();
  if (node.anchor !== undefined) anchors.set(node.anchor, extent);
  return extent;
}

/** Throws PastLimit if the parts are too large together. */
export function sumOf(parts: readonly Extent[]): Extent {
  let { values, characters, levels } = NOTHING;
  for (const part of parts) {
    values += part.values;
    characters += part.characters;
    levels = Math.max(levels, part.levels);
  }
  if (values > YAML_LIMITS.values) throw new PastLimit(YAML_LIMITS.values, `values ${EXPANDED}`);
  if (characters > YAML_LIMITS.characters)
    throw new PastLimit(YAML_LIMITS.characters, `characters ${EXPANDED}`);
  return { values, characters, levels };
}

function plainValueOf(document: Document): readonly unknown[] {
  if (document.errors.length > 0) return [];
  try {
    return [document.toJS({ maxAliasCount: -1 })];
  } catch {
    // An alias lacks its anchor, or a merge has no map or contains itself.
    return [];
  }
}
