/**
 * Finds the hosts that a value names, such as a mail server or a managed database. The caller
 * leaves out the preview's own. A name without a dot may be outside, by a node's search domains.
 */
import { sh } from "../../util/command-line.ts";
import { isLoopback, parseIpAddress } from "../../util/ip.ts";

const DOTTED = String.raw`\[[0-9a-f:.]+\]|[\w-]+(?:\.[\w-]+)+`;
const ANY = String.raw`${DOTTED}|[a-z][\w-]*(?![\w.@=(-]|:/)`;
const LISTED = String.raw`(?:${ANY})(?::\d+)?`;
const USER = String.raw`(?:[^/\s]*@|(?![^/\s]*@))`;
/** Other schemes have no host after the slashes, as in `php://stderr` or `doctrine://default`. */
const OF_SERVERS =
  "postgres(?:ql)?|pgsql|mysql2?|mariadb|mssql|sqlserver|mongodb|clickhouse|rediss?|valkey|memcached?|" +
  "(?:py)?amqps?|kafka|nats|mqtts?|smtps?|imaps?|ldaps?|s?ftp|grpcs?|tcp";
const inPlaces = (...sources: string[]): readonly RegExp[] =>
  sources.map((one) => new RegExp(one, "gi"));
const HOST_PLACES = inPlaces(
  `://${USER}(${DOTTED})`,
  String.raw`\b(?:${OF_SERVERS})(?:\+\w{1,20})?://${USER}(${LISTED}(?:,${LISTED})*)`,
  String.raw`\b(?:host|hostaddr|server|data source)\s*=\s*(?:tcp:)?(${DOTTED})(?![\w.(-])`,
  String.raw`\b(?:host|data source)=(?:tcp:)?(${ANY})`,
  String.raw`@tcp\((${ANY})`,
  String.raw`(?:^|[\s,;@])(${DOTTED}):\d{2,5}(?=$|[\s,;/?])`,
);
/** In a file, `http://backend` is more often a proxy's name for a group of servers. */
const VALUE_PLACES = inPlaces(String.raw`\b(?:https?|wss?)://${USER}(${ANY})`);
const TEXT_PLACES = inPlaces(
  String.raw`\b(?:psql|pg_\w{1,20}|mysql\w{0,20}|mariadb|redis-cli)\b[^;&|\n]{0,200}? -h ?(${ANY})`,
  String.raw`\b(?:replicaof|slaveof) +(${ANY})`,
  String.raw`\bproxy_pass +https?://(${DOTTED})`,
  String.raw`\bdefine\(\s*["']\w*HOST["']\s*,\s*["'](${ANY})`,
);
const HOST_VARIABLE = /(?:HOST(?:NAME)?|SERVER|ADDR(?:ESS)?|ENDPOINT|BROKER|RELAY|UR[LI])S?$/i;
/** Only under these names is a plain word a host. `APP_SERVER=gunicorn` and `VHOST=shop` name none. */
const ONE_HOST = /(?:(?<!V|VIRTUAL.?)HOST|[_.-]HOSTNAME)$/i;
const NO_NAME = /^(?:true|false|yes|no|on|off|none|null|localhost)$/;
/** Under any other name, `shop.settings` or `app.py` is more likely than a host. */
const USUAL_ENDING = /\.(?:com|net|org|io|cloud|internal|lan|eu|de|uk|fr|nl)$/i;
/** A setting in a file, or an option of a command. */
const SETTING =
  /(?<![\w.-])(?:--([\w.-]+) +|([\w.-]+)["']?[ \t]*(?:=|:(?!\/))[ \t]*)["']?(?=([^\s"';}]{1,500}))/g;
const COMMENT = /^[ \t]*(?:#|;|\/\/|-- ).*|[ \t]# .*/gm;
const LINK = /\bhttps?:\/\/[^\s"']*/gi;

export function outsideHostsIn(name: string, value: string): readonly string[] {
  const words = value.split(/[\s,;]+/);
  const isHost = (word: string): boolean =>
    /^[\w-]+(?:\.[\w-]+)+$/.test(word)
      ? HOST_VARIABLE.test(name) || USUAL_ENDING.test(word) || parseIpAddress(word) !== undefined
      : /^[a-z][\w-]*(?::\d{2,5})?$/i.test(word) &&
        (word.includes(":") ? HOST_VARIABLE : ONE_HOST).test(name);
  const bare = words.filter(isHost).map(withoutPort);
  return outsideAmong([...placedIn(value, [...HOST_PLACES, ...VALUE_PLACES]), ...bare]);
}

/**
 * For a command or a file. There, a web address is mostly a download or a link, so it counts like a
 * bare word: only as the value of a setting for a host, or as the whole text.
 */
export function outsideHostsInText(given: string): readonly string[] {
  const text = given.replace(COMMENT, "");
  // Postfix puts a host's name into brackets.
  const ofSettings = [...text.matchAll(SETTING)].flatMap(
    ([, option, key = option ?? "", value = ""]) =>
      HOST_VARIABLE.test(key) ? outsideHostsIn(key, value.replace(/^\[([\w.-]+)\]/, "$1")) : [],
  );
  const isOneValue = /^(?:https?:\/\/\S+|[\w.-]+)$/.test(text.trim());
  return outsideAmong([
    ...placedIn(text.replace(LINK, ""), HOST_PLACES),
    ...placedIn(text, TEXT_PLACES),
    ...ofSettings,
    ...(isOneValue ? outsideHostsIn("", text) : []),
  ]);
}

function placedIn(text: string, places: readonly RegExp[]): readonly string[] {
  return places.flatMap((place) =>
    [...text.matchAll(place)].flatMap(([, hosts = ""]) => hosts.split(",").map(withoutPort)),
  );
}

function withoutPort(address: string): string {
  return address.replace(/:\d+$/, "");
}

function outsideAmong(hosts: readonly string[]): readonly string[] {
  return [...new Set(hosts.map((host) => host.toLowerCase().replace(/^\[|\]$/g, "")))].filter(
    isOutside,
  );
}

export function isOutside(host: string): boolean {
  const ip = parseIpAddress(host);
  if (ip !== undefined) return !isLoopback(ip) && !["0.0.0.0", "::"].includes(ip);
  return !NO_NAME.test(host) && !/^tasks\.[\w-]+$|\.localhost$|\.\d+$/.test(host);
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
    `${named.join(", ")}. This preview may connect to any host. ` +
    `${remedy(first)}, or have an admin let previews use it: ${share}`
  );
}
