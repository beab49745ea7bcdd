/**
 * Builds the text that nft, ip, bridge and iptables read as root. The compiler refuses plain
 * strings in that text, to prevent injection.
 */

import type { MacAddress } from "../../../../shared/domain/network/mac.ts";
import type { IpSubnet } from "../../../../shared/domain/network/subnet.ts";
import type { Protocol, WireguardKey } from "../../../../shared/domain/network/values.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";

declare const brand: unique symbol;
export type CommandText = string & { readonly [brand]: "CommandText" };

export type CommandPart =
  CommandText | IpAddress | IpSubnet | MacAddress | Protocol | WireguardKey | number;

/** Builds command text from a template, such as cmd`ip daddr ${address} drop`. */
export function cmd(words: TemplateStringsArray, ...parts: readonly CommandPart[]): CommandText {
  let text = words[0] ?? "";
  for (const [at, part] of parts.entries()) text += `${plain(part)}${words[at + 1]}`;
  return text as CommandText;
}

export function joined(
  parts: readonly CommandPart[],
  separator: " " | ", " | " . " | "\n",
): CommandText {
  return parts.map(plain).join(separator) as CommandText;
}

const IDENTIFIER = /^[A-Za-z0-9][A-Za-z0-9_.:-]*$/;

/** Accepts a name as command text, or throws. parse-rows.ts has already checked the ids in it. */
export function identifier(text: string): CommandText {
  if (!IDENTIFIER.test(text)) throw new RangeError(`${JSON.stringify(text)}: expected a name`);
  return text as CommandText;
}

export function filePath(text: string): CommandText {
  if (!/^[A-Za-z0-9_./-]+$/.test(text))
    throw new RangeError(`${JSON.stringify(text)}: expected a path`);
  return text as CommandText;
}

function plain(part: CommandPart): CommandPart {
  if (typeof part === "number" && !(Number.isSafeInteger(part) && part >= 0)) {
    throw new RangeError(`${part}: expected a whole number`);
  }
  return part;
}
