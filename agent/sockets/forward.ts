/** A port of this machine whose connections go to other addresses. */

export interface Backend {
  readonly host: string;
  readonly port: number;
}

export interface Forward {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
  /** The port listens at this address alone. */
  readonly address?: string;
  readonly service: string;
  /** If set, the port answers only private addresses and these. */
  readonly publicClients?: readonly string[];
  /** Sorted; empty if no task is ready. */
  readonly backends: readonly Backend[];
}

export function forwardKey({
  protocol,
  port,
  address,
}: Pick<Forward, "protocol" | "port" | "address">): string {
  return `${port}/${protocol}${address === undefined ? "" : ` at ${address}`}`;
}
