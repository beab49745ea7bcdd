/** Collects the lines of a live state's stream, for as long as it is open. */
import type { Readable } from "node:stream";
import type { LiveLine } from "../../shared/features/live/protocol.ts";

export function collectLines(stream: Readable): readonly LiveLine[] {
  const lines: LiveLine[] = [];
  let rest = "";
  stream
    .on("error", () => {})
    .on("data", (bytes: Buffer) => {
      const parts = (rest + bytes.toString()).split("\n");
      rest = parts.pop() ?? "";
      lines.push(...parts.map((line) => JSON.parse(line) as LiveLine));
    });
  return lines;
}
