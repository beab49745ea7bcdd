/** Validates names with Swarm's rules and messages. */
import { refuse, show } from "../../shared/util/document.ts";

// One letter or digit per round; more takes exponential time when a name fails at its end.
const DNS_NAME = /^[a-zA-Z0-9](?:[-_]*[A-Za-z0-9])*$/;
const NAME_IN_STACK = /^[a-zA-Z0-9](?:\.?[\w-])*$/;
export const MAX_DNS_NAME = 63;
const FILE_NAME = /^[a-zA-Z0-9]+(?:[a-zA-Z0-9\-_.]*[a-zA-Z0-9])?$/;
export const MAX_FILE_NAME = 64;

/** @param stack the object's. A stack's names come from a Compose file, which allows more. */
export function checkDnsName(name: string | undefined, stack?: string): string {
  if (name === undefined || name === "") return refuse("Name", "meta: name must be provided");
  if (name.length > MAX_DNS_NAME) {
    return refuse("Name", `${show(name)}: name must be ${MAX_DNS_NAME} characters or fewer`);
  }
  if (!(stack ? NAME_IN_STACK : DNS_NAME).test(name)) {
    return refuse("Name", `${show(name)}: name must be valid as a DNS name component`);
  }
  return name;
}

export function checkFileName(name: string | undefined): string {
  if (name === undefined || name === "") return refuse("Name", "name must be provided");
  if (name.length > MAX_FILE_NAME || !FILE_NAME.test(name)) {
    return refuse(
      "Name",
      `${show(name)}: invalid name, only ${MAX_FILE_NAME} [a-zA-Z0-9-_.] characters allowed, ` +
        "and the start and end character must be [a-zA-Z0-9]",
    );
  }
  return name;
}
