/** Words the refusal to remove a secret or a config that services use, as Docker does. */
import { refuse } from "../../shared/util/document.ts";

/** Returns a text like `services: db, web`. */
export function listOfServices(names: readonly string[]): string {
  return `service${names.length > 1 ? "s" : ""}: ${names.join(", ")}`;
}

export function refuseInUse(kind: string, name: string, users: readonly string[]): never {
  refuse("", `${kind} '${name}' is in use by the following ${listOfServices(users)}`);
}
