/** A published port on several of the machine's addresses. */
import type { Listener } from "./bind-driver.ts";
import type { Backend } from "./forward.ts";

/** Backends for a new connection from that address, best first. */
export type Choose = (client: string) => readonly Backend[];

/** Ignores missing addresses unless all are missing. */
export async function listenOnEach(
  hosts: readonly string[],
  listen: (host: string) => Promise<Listener>,
): Promise<Listener> {
  const open: Listener[] = [];
  const close = (): void => {
    for (const one of open) one.close();
  };
  let absent: unknown;
  for (const host of hosts) {
    try {
      open.push(await listen(host));
    } catch (error) {
      const code = error instanceof Error && "code" in error ? error.code : "";
      if (code !== "EADDRNOTAVAIL" && code !== "EAFNOSUPPORT") {
        close();
        throw error;
      }
      absent = error;
    }
  }
  if (open.length === 0) throw absent;
  return { close };
}
