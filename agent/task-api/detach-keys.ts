/** Finds the keys that detach a terminal from its command, as Docker's `--detach-keys`. Pure. */
import { refuse } from "../../shared/util/document.ts";

const DEFAULT_KEYS = "ctrl-p,ctrl-q";
/** A control character is its letter without the upper three bits. */
const CONTROL_MASK = 0x1f;

/** @param text such as `ctrl-p,q` */
export function parseDetachKeys(text: string): readonly number[] {
  return (text || DEFAULT_KEYS).split(",").map((key) => {
    const [, control] = /^ctrl-([a-z@[\\\]^_])$/.exec(key) ?? [];
    if (control !== undefined) return control.charCodeAt(0) & CONTROL_MASK;
    if (key.length === 1) return key.charCodeAt(0);
    return refuse("DetachKeys", `"${key}": expected a character, or ctrl- and a letter`);
  });
}

export class DetachKeys {
  readonly #keys: readonly number[];
  #matched = 0;

  constructor(text: string) {
    this.#keys = parseDetachKeys(text);
  }

  /** @returns what the command gets; the beginning of a sequence waits for the next key */
  take(input: Uint8Array): { readonly input: Uint8Array; readonly detached: boolean } {
    const passed: number[] = [];
    for (const byte of input) {
      if (byte !== this.#keys[this.#matched]) {
        passed.push(...this.#keys.slice(0, this.#matched));
        this.#matched = 0;
      }
      if (byte === this.#keys[this.#matched]) this.#matched++;
      else passed.push(byte);
      if (this.#matched === this.#keys.length) {
        return { input: Uint8Array.from(passed), detached: true };
      }
    }
    return { input: Uint8Array.from(passed), detached: false };
  }
}
