/** Gives the hosts what a site needs of the internet: a name server and an ACME CA, on the router. */
import { join } from "node:path";
import { type NameServer, startNameServer } from "../acme/name-server.ts";
import { type Pebble, startPebble } from "../acme/pebble.ts";
import type { Hosts } from "../hosts.ts";
import { debianRoot } from "./debian.ts";
import { FORKY } from "./engines.ts";
import { ROUTER_ADDRESS } from "./lan.ts";

export interface Internet {
  /** The hosts' resolver. `client` and `outsider` do not use it: give curl `--resolve` there. */
  readonly names: NameServer;
  readonly pebble: Pebble;
}

/** The servers end with `hosts.stop()`. Their files have the same paths on every host. */
export async function startInternet(
  hosts: Pick<Hosts, "enterRouter" | "folder">,
): Promise<Internet> {
  const programs = join(await debianRoot(FORKY), "usr/bin");
  const place = { enter: hosts.enterRouter, address: ROUTER_ADDRESS, programs };
  const names = await startNameServer(place, 53);
  return { names, pebble: await startPebble(place, { folder: hosts.folder, names }) };
}

/** The arguments of `skep` that name an account at this CA. */
export function acmeArguments({ directory, directoryCaFile }: Pebble): readonly string[] {
  const account = ["--email", "ops@example.com", "--directory", directory];
  return ["http", "acme", ...account, "--ca", directoryCaFile];
}
