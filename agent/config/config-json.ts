/**
 * Parses JSON as people write it, with comments and trailing commas. Unlike `JSON.parse`, it gives
 * the line and column of every error, and finds repeated keys.
 */
import { plainLine } from "../../shared/util/plain-text.ts";

export type JsonResult =
  | { readonly kind: "value"; readonly value: unknown; readonly repeated: readonly string[] }
  | { readonly kind: "error"; readonly message: string };

const SPACE = /(?:\s+|(?:\/\/|#)[^\r\n]*|\/\*[\s\S]*?\*\/)*/y;
const STRING = /"(?:[^"\\\r\n]|\\.)*"/y;
const LITERAL = /(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![\w.])/y;
const WORD = /[^\s,:[\]{}]{1,30}|[\s\S]/uy;
const MAX_DEPTH = 20;

class Unexpected extends Error {}

/** The value of a text with only spaces and comments is undefined. */
export function parseConfigJson(text: string): JsonResult {
  const reader = new Reader(text);
  try {
    return { kind: "value", value: reader.document(), repeated: reader.repeated };
  } catch (error) {
    if (error instanceof Unexpected) return { kind: "error", message: error.message };
    throw error;
  }
}

class Reader {
  /** Keys that an object has more than once. The last value counts. */
  readonly repeated: string[] = [];
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  document(): unknown {
    if (this.#hasEnded()) return undefined;
    const value = this.#value(0);
    if (!this.#hasEnded()) throw this.#unexpected("the end of the file");
    return value;
  }

  #value(depth: number): unknown {
    if (depth > MAX_DEPTH) throw this.#unexpected(`at most ${MAX_DEPTH} levels`);
    if (this.#takes("[")) return this.#items("]", () => this.#value(depth + 1));
    if (this.#takes("{")) return this.#object(depth);
    const literal = this.#match(LITERAL);
    return literal === undefined ? this.#string("a value") : JSON.parse(literal);
  }

  #object(depth: number): object {
    const entries = new Map<string, unknown>();
    this.#items("}", () => {
      const key = this.#string("a key");
      if (!this.#takes(":")) throw this.#unexpected('":"');
      if (entries.has(key)) this.repeated.push(key);
      entries.set(key, this.#value(depth + 1));
    });
    return Object.fromEntries(entries);
  }

  #items<Item>(end: string, item: () => Item): readonly Item[] {
    const items: Item[] = [];
    while (!this.#takes(end)) {
      items.push(item());
      if (this.#takes(",")) continue;
      if (this.#takes(end)) break;
      throw this.#unexpected(`"," or "${end}"`);
    }
    return items;
  }

  #string(what: string): string {
    const start = this.#at;
    const quoted = this.#match(STRING);
    if (quoted === undefined)
      throw this.#unexpected(`${what}, with text in straight double quotes`);
    try {
      return JSON.parse(quoted) as string;
    } catch {
      this.#at = start;
      throw this.#unexpected("text with \\\\ for a backslash and without control characters");
    }
  }

  #hasEnded(): boolean {
    this.#match(SPACE);
    return this.#at === this.#text.length;
  }

  #takes(sign: string): boolean {
    this.#match(SPACE);
    const isNext = this.#text[this.#at] === sign;
    if (isNext) this.#at++;
    return isNext;
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }

  #unexpected(expected: string): Unexpected {
    const lines = this.#text.slice(0, this.#at).split(/\r\n|\r|\n/);
    const place = `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
    const word = this.#match(WORD);
    const found = word === undefined ? "the end of the file" : `'${plainLine(word, 40)}'`;
    return new Unexpected(`${place}: expected ${expected}, found ${found}`);
  }
}
