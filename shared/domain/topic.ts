/**
 * A topic is a table of rows between one feature of the leader and one capability of the nodes.
 * Orders go to a node, and reports come back. Both are state, not messages: each side always gets
 * the other's present rows, also after a reconnect or an election, and may miss those in between.
 *
 * Rows are JSON documents with a key. Nothing here is stored, so a new leader's duty derives its
 * orders from the store again.
 */
export interface Topic<Order extends object, Report extends object> {
  readonly name: string;
  /** Checks a row that a node sent. It throws a ClusterError to refuse the row. */
  readonly parseReport: (document: unknown, key: string) => Report;
  /** The leader keeps at most this many reports of one node. */
  readonly maxReports: number;
  /** Never set. It carries the type of the orders. */
  readonly order?: Order;
}

export type Rows<Row> = ReadonlyMap<string, Row>;

/** The limits of one report, as JSON, and of its key. */
export const MAX_REPORT_BYTES: number = 32 << 10;
export const MAX_KEY_LENGTH = 300;

export interface WireRow {
  readonly topic: string;
  readonly key: string;
  /** Empty for a removed row. */
  readonly json: Uint8Array;
}

const PART_BYTES = 256 << 10;
export const MAX_PART_ROWS = 1_000;

/** Divides rows among messages. There is always at least one message. */
export function inParts(rows: readonly WireRow[]): { rows: WireRow[]; more: boolean }[] {
  let part = { rows: [] as WireRow[], more: false };
  const parts = [part];
  let bytes = 0;
  for (const row of rows) {
    if (bytes >= PART_BYTES || part.rows.length === MAX_PART_ROWS) {
      part.more = true;
      part = { rows: [], more: false };
      parts.push(part);
      bytes = 0;
    }
    part.rows.push(row);
    bytes += row.key.length + row.json.length;
  }
  return parts;
}
