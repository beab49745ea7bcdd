/**
 * Finds the hosts outside a stack that a variable names, such as a mail server or a managed
 * database. A name without a dot is a service of the stack, because a preview has no other network.
 */
import { sh } from "../../util/command-line.ts";
import { isLoopback, parseIpAddress } from "../../util/ip.ts";

const HOST = String.raw`(\[[0-9a-f:.]+\]|[\w-]+(?:\.[\w-]+)+)`;
/** In these places any name with a dot is a host. */
const HOST_PLACES = [
  String.raw`://(?:[^/\s]*@)?${HOST}`,
  String.raw`\b(?:host|hostaddr|server|data source)\s*=\s*(?:tcp:)?${HOST}`,
  String.raw`@tcp\(${HOST}`,
  String.raw`(?:^|[\s,;@])${HOST}:\d{2,5}(?=$|[\s,;/?])`,
].map((source) => new RegExp(source, "gi"));
const HOST_VARIABLE = /(?:HOST(?:NAME)?|SERVER|ADDR(?:ESS)?|ENDPOINT|BROKER|RELAY|UR[LI])S?$/i;
/** Under any other name, `shop.settings` or `app.py` is more likely than a host. */
const USUAL_ENDING = /\.(?:com|net|org|io|cloud|internal|lan|eu|de|uk|fr|nl)$/i;

/** @param own its values are the preview's own hosts */
export function outsideHostsIn(
  name: string,
  value: string,
  own: ReadonlyMap<string, string>,
): readonly string[] {
  const placed = HOST_PLACES.flatMap((form) =>
    [...value.matchAll(form)].map(([, host = ""]) => host),
  );
  const bare = value
    .split(/[\s,;]+/)
    .filter((word) => /^[\w-]+(?:\.[\w-]+)+$/.test(word))
    .filter((word) => HOST_VARIABLE.test(name) || USUAL_ENDING.test(word) || parseIpAddress(word));
  const hosts = [...placed, ...bare].map((host) => host.toLowerCase().replace(/^\[|\]$/g, ""));
  return [...new Set(hosts)].filter((host) => isOutside(host) && ![...own.values()].includes(host));
}

function isOutside(host: string): boolean {
  const ip = parseIpAddress(host);
  if (ip !== undefined) return !isLoopback(ip) && !["0.0.0.0", "::"].includes(ip);
  return !/^tasks\.[\w-]+$|\.localhost$|\.\d+$/.test(host);
}

/** @param found the hosts by the name of their variable. It must not be empty */
export function outsideHostsText(
  parent: string,
  found: ReadonlyMap<string, readonly string[]>,
  remedy: (variable: string) => string,
): string {
  const [first = ""] = found.keys();
  const named = [...found].map(([name, hosts]) => `${name} names ${hosts.join(" and ")}`);
  const share = sh`skep preview enable ${parent} --share ${first}`;
  return (
    `${named.join(", ")}. Skep can't isolate a host outside the preview. ` +
    `${remedy(first)}, or have an admin let previews use it: ${share}`
  );
}
