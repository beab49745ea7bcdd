/** Reads a receiver's URL. Any part of it may be the secret, so no message repeats one. */

import type { MessageFormat } from "../../../shared/features/notify/message.ts";
import { refuse } from "../../../shared/util/document.ts";
import { decodeUriPart } from "../../../shared/util/uri-part.ts";

const MAX_URL = 2_048;
const NTFY_TOPIC = /\/[\w-]{1,64}$/;
/** Shorter parts, such as "v1", hide nothing, and would garble an answer. */
const SHORTEST_SECRET = 3;

export function parseUrl(given: string): URL {
  const text = given.trim();
  if (text.length > MAX_URL) refuse("URL", `expected at most ${MAX_URL} characters`);
  if (/[\s\p{Cc}]/u.test(text)) refuse("URL", "expected one URL, without spaces or line breaks");
  if (!/^https?:\/\/[^/]/i.test(text)) refuse("URL", "expected https:// or http://, and a host");
  if (!URL.canParse(text)) refuse("URL", "its host or its port is not valid");
  const url = new URL(text);
  if (url.port === "0") refuse("URL", "expected a port from 1 to 65535");
  if ([url.username, url.password].some((part) => decodeUriPart(part) === undefined)) {
    refuse("URL", "expected %25 for each % in its user's name and password");
  }
  return url;
}

export function guessFormat({ hostname, pathname }: URL): MessageFormat {
  if (/^hooks\.slack(-gov)?\.com$/.test(hostname)) return "slack";
  if (/(^|\.)discord(app)?\.com$/.test(hostname)) {
    return pathname.endsWith("/slack") ? "slack" : "discord";
  }
  return hostname.split(".")[0] === "ntfy" ? "ntfy" : "json";
}

export function checkUrlFits({ pathname }: URL, format: MessageFormat): void {
  if (format !== "ntfy" || NTFY_TOPIC.test(pathname)) return;
  const topic = "a topic of at most 64 letters, digits, - and _";
  refuse("URL", `expected that it ends with ${topic}, like https://ntfy.sh/TOPIC`);
}

/** Hides the URL's parts in a receiver's answer, such as "Cannot POST /hooks/a1b2". */
export function withoutUrl(text: string, url: URL): string {
  const { hostname, username, password, pathname, search, searchParams } = url;
  const login = `${decodeUriPart(username)}:${decodeUriPart(password)}`;
  const parts = [
    ...[hostname, username, password, Buffer.from(login).toString("base64")],
    ...pathname.split("/"),
    ...search.split(/[?&]/).map((pair) => pair.slice(pair.indexOf("=") + 1)),
    ...searchParams.values(),
  ];
  return parts
    .flatMap((part) => [part, decodeUriPart(part) ?? part])
    .filter((part) => part.length >= SHORTEST_SECRET)
    .sort((a, b) => b.length - a.length)
    .reduce((rest, part) => rest.replaceAll(part, "***"), text);
}
