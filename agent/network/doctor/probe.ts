export const DNS_PORT = 53;
/** A DNS header, which is the smallest message that a name server answers. */
export const SMALL_BYTES = 12;
/** Opcode 2 (server status): name servers refuse it and never forward it. */
const STATUS = 0x10;
/** IP and UDP headers. */
const HEADER_BYTES = { v4: 28, v6: 48 };

/** Returns a message of this size that every node's name server answers with a small one. */
export function statusMessage(bytes: number): Uint8Array {
  const message = new Uint8Array(Math.max(bytes, SMALL_BYTES));
  message[2] = STATUS;
  return message;
}

/** Returns the size of the message that fills a packet. */
export function fullBytes(mtu: number, address: string): number {
  return mtu - (address.includes(":") ? HEADER_BYTES.v6 : HEADER_BYTES.v4);
}

/** What doctor/main.ts sends to an address. */
export interface Probe {
  readonly address: string;
  /** Who answers: a node's kernel by TCP, or our table by UDP. Absent: the name server. */
  readonly to?: "node" | "table";
  /** With `to: "node"`. Absent: the port at which a node's bridges answer. */
  readonly port?: number;
  /** Absent or empty: the kernel chooses. */
  readonly from?: string;
  /** A name that must exist in the cluster. Absent: a message that every server refuses. */
  readonly name?: string;
  /** The size of a message without a name. */
  readonly bytes?: number;
  readonly transport?: "udp" | "tcp";
  /** A closed port also counts as an answer. */
  readonly mayRefuse?: boolean;
}
