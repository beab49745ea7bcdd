/** Takes apart an address that has a port, and puts one together. */

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** `[::1]:2377` ⇒ `::1` */
export function bareHost(hostPort: string): string {
  return hostPort.slice(0, hostPort.lastIndexOf(":")).replace(/^\[|\]$/g, "");
}

export function portOf(hostPort: string): number {
  return Number(hostPort.slice(hostPort.lastIndexOf(":") + 1));
}

export function joinHostPort(host: string, port: number): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

export function formatHostPort({ host, port }: HostPort): string {
  return joinHostPort(host, port);
}
