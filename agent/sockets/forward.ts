/** A port of this machine whose connections go to other addresses. */

export interface Backend {
  readonly host: string;
  readonly port: number;
}

export interface Forward {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
  readonly service: string;
  /** Sorted; empty if no task is ready. */
  readonly backends: readonly Backend[];
}

export function forwardKey({ protocol, port }: Pick<Forward, "protocol" | "port">): string {
  return `${port}/${protocol}`;
}
