/** Puts what the API says about a version into ordinary words. */
import { shortDigests } from "../../format.ts";

const FIELDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    Args: "command",
    Command: "entrypoint",
    Dir: "working directory",
    DNSConfig: "DNS",
    EndpointSpec: "published ports",
    Env: "environment",
    ForceUpdate: "restart",
    FromLabels: "container options",
    Healthcheck: "health check",
    Hosts: "extra hosts",
    RollbackConfig: "rollback rules",
    TTY: "terminal",
    UpdateConfig: "update rules",
  }),
);

/** Words a list like "Image a → b, Env, RestartPolicy" as "image a → b, environment, restart policy". */
export function changeWords(fields: string): string {
  return shortDigests(fields).replace(
    /(^|[,:] )([A-Z][A-Za-z]*)(?=$|[, ])/g,
    (_, before: string, name: string) =>
      before + (FIELDS.get(name) ?? name.replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase()),
  );
}

/** Leaves out the digest if the image has a tag, and otherwise shortens the digest. */
export function shortImage(image: string): string {
  return shortDigests(image.replace(/(:[^/@]+)@sha256:\w+$/, "$1"));
}

/** Begins a message of the API like a sentence. A first word that may be a name stays as it is. */
export function capitalized(text: string): string {
  return text.replace(/^[a-z](?=[a-z]*(?:[ :,]|$))/, (letter) => letter.toUpperCase());
}
