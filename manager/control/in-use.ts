/** Words the refusal to remove a secret or a config that services use, as Docker does. */
import { refuse } from "../../shared/util/document.ts";
import { shown, type Viewer } from "../store/shown.ts";

/** Returns a text like `services: db, web`. */
export function listOfServices(viewer: Viewer, names: readonly string[]): string {
  const list = names.map((name) => shown(viewer, "service", name)).join(", ");
  return `service${names.length > 1 ? "s" : ""}: ${list}`;
}

export function refuseInUse(
  viewer: Viewer,
  object: string,
  name: string,
  users: readonly string[],
): never {
  const message = `${object} '${name}' is in use by the following ${listOfServices(viewer, users)}`;
  refuse("", message, "INVALID_ARGUMENT", { kind: "in-use", object, name });
}
