/** What doctor/main.ts sends to port 53 of an address. */
export interface Probe {
  readonly address: string;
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
