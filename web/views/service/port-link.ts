/** Addresses of published ports. */

export interface PortLink {
  readonly text: string;
  /** Absent for ports that no browser opens. */
  readonly href?: string;
}

const TLS_PORTS = ["443", "8443"];

/** @param port as in `docker service ls`: `*:8080->80/tcp` */
export function portLink(port: string, host: string | undefined): PortLink {
  const [, published] = /^\*:(\d+)->\d+\/tcp$/.exec(port) ?? [];
  if (published === undefined || host === undefined) return { text: port };
  const scheme = TLS_PORTS.includes(published) ? "https" : "http";
  const name = host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
  return { text: port, href: `${scheme}://${name}:${published}/` };
}
