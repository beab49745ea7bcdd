/** Typed network values for tests. */
import { decodeNetworkState } from "../../agent/network/decode-state.ts";
import { type CommandText, cmd } from "../../agent/network/kernel/commands/command-text.ts";
import type { NetworkUpdate } from "../../agent/network/model.ts";
import { parseUpdate } from "../../agent/network/parse-rows.ts";
import type { skep } from "../../proto/messages.ts";
import { type MacAddress, parseMac } from "../../shared/domain/network/mac.ts";
import { type IpSubnet, parseSubnet } from "../../shared/domain/network/subnet.ts";
import { parseWireguardKey, type WireguardKey } from "../../shared/domain/network/values.ts";
import { type IpAddress, parseIpAddress } from "../../shared/util/ip.ts";

function must<T>(value: T | undefined, text: string): T {
  if (value === undefined) throw new Error(`the test's own value is wrong: ${text}`);
  return value;
}

export const ip = (text: string): IpAddress => must(parseIpAddress(text), text);
export const ips = (...texts: readonly string[]): readonly IpAddress[] => texts.map(ip);
export const subnet = (text: string): IpSubnet => must(parseSubnet(text), text);
export const mac = (text: string): MacAddress => must(parseMac(text), text);
export const wireguardKey = (byte: number): WireguardKey =>
  must(parseWireguardKey(new Uint8Array(32).fill(byte)), String(byte));
/** Product code must not build commands from arbitrary text. */
export const raw = (text: string): CommandText => `${cmd``}${text}` as CommandText;

/** Decodes as an agent without earlier state does. */
export const networkUpdate = (
  ...parts: readonly skep.v1.NetworkState.$Properties[]
): NetworkUpdate => parseUpdate(decodeNetworkState(parts), () => undefined).update;
