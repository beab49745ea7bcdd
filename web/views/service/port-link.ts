/** Makes links to a service's published ports. */

export interface PortLink {
  readonly text: string;
  /** The link is absent unless the host is known and the port looks like `*:8080->80/tcp`. */
  readonly href?: string;
}

const TLS_PORTS = ["443", "8443"];

/** @param port a port as `docker service ls` prints it, such as `*:8080->80/tcp` */
export function portLink(port: string, host: string | undefined): PortLink {
  const [, published] = /^\*:(\d+)->\d+\/tcp$/.exec(port) ?? [];
  if (published === undefined || host === undefined) return { text: port };
  const scheme = TLS_PORTS.includes(published) ? "https" : "http";
  const name = host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
  return { text: port, href: `${scheme}://${name}:${published}/` };
}
