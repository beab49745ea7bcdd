/** Parses a stream of JSON lines from chunks that may end in the middle of a line. */
export class LineReader<T> {
  readonly #decoder = new TextDecoder();
  #rest = "";

  read(bytes: Uint8Array): readonly T[] {
    const lines = (this.#rest + this.#decoder.decode(bytes, { stream: true })).split("\n");
    this.#rest = lines.pop() ?? "";
    return lines.filter((line) => line !== "").map((line) => JSON.parse(line) as T);
  }
}
