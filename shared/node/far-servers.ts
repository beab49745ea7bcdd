import { setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";

/**
 * Gives each address of a name 2 s to accept a connection. Node gives up every address but the last
 * after 250 ms, so a machine without IPv6 would never reach a far server that has both families.
 */
export function waitForFarServers(): void {
  setDefaultAutoSelectFamilyAttemptTimeout(2_000);
}
