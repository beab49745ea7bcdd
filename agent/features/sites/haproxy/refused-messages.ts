/**
 * Reads `show errors`, where HAProxy keeps each frontend's and backend's last unreadable message.
 * The messages hold cookies and passwords, so nothing of their text is returned.
 */
import { BUFFER_BYTES, MAX_HEADERS } from "./global.ts";

export interface OversizedMessage {
  /** Counts the process's unreadable messages from 0. */
  readonly event: number;
  readonly kind: "request" | "response";
  readonly backend: string;
  readonly server: string;
  readonly client: string;
  readonly limit: "size" | "lines";
}

/** No message is kept for this backend, so the answer has only the count. */
export const COUNT_QUESTION = "show errors unknown";

export function readRefusedCount(answer: string): number {
  return Number(/^Total events .* : (\d+)$/m.exec(answer)?.[1] ?? 0);
}

const HEAD =
  /^\[.*\] (frontend|backend) (\S+) .*\n.* server (\S+) .* event #(\d+), src (\S+):\d+\n.*\n.* error at position (\d+)$/m;
/** HAProxy keeps a little of a buffer for itself. */
const NEARLY_FULL = BUFFER_BYTES - 4_096;

export function readOversized(answer: string): readonly OversizedMessage[] {
  return answer.split(/^(?=\[)/m).flatMap((text) => {
    const [, side, backend = "", server = "", event, client = "", end] = HEAD.exec(text) ?? [];
    // Each line of the message begins with its position, and `+` marks a line's continuation.
    const starts = [...text.matchAll(/^ {2}(\d{5}) {2}/gm)].map(([, at]) => Number(at));
    const lines = starts.filter((at) => at <= Number(end)).length;
    const limit = Number(end) > NEARLY_FULL ? "size" : lines > MAX_HEADERS ? "lines" : undefined;
    const kind = side === "frontend" ? "request" : "response";
    return limit ? [{ event: Number(event), kind, backend, server, client, limit } as const] : [];
  });
}
