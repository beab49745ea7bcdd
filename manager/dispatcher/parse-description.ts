/**
 * Validates an agent's description of its machine. Text is sanitized and cut. An invalid field that
 * affects placement or names marks the node as down, and its message names the field.
 */
import { skep } from "../../proto/messages.ts";
import { decodeNodeDescription, encodeNodeDescription } from "../../shared/domain/gen/objects.ts";
import { parseSubnet } from "../../shared/domain/network/subnet.ts";
import { parsePort, parseWireguardKey } from "../../shared/domain/network/values.ts";
import {
  type GenericResource,
  type NodeDescription,
  type Resources,
  RUNTIMES,
} from "../../shared/domain/objects.ts";
import { networkHostId } from "../../shared/node/network-host.ts";
import { refuse, show } from "../../shared/util/document.ts";
import { parseIp, parseIpAddress } from "../../shared/util/ip.ts";
import { parseHostname, plainLine } from "../../shared/util/plain-text.ts";
import { parseDevices } from "./parse-devices.ts";

type Wire = skep.v1.NodeDescription.$Properties;

const WORD = 128;
const MAX_LABEL = 4_096;
/** Every change rewrites the whole node. */
const MAX_BYTES = 64 * 1024;
const MAX_ITEMS = 1_000;

export interface ParsedDescription {
  readonly description: NodeDescription;
  /** Its size in the log. */
  readonly bytes: number;
}

export function parseDescription(wire: Wire): ParsedDescription {
  const told = decodeNodeDescription(wire);
  const { plugins, engineLabels, resources, runtime } = told;
  checkCount("engine_labels", Object.keys(engineLabels).length);
  checkCount("plugins", plugins.length);
  if (!RUNTIMES.includes(runtime)) {
    refuse("runtime", `${show(runtime)}: expected ${RUNTIMES.join(", ")}`);
  }
  const { metricsAddr: _, networkHost: __, hostNetworks: ___, ...plain } = told;
  const hostNetworks = parseNetworks(told.hostNetworks ?? []);
  const metricsAddr = parseMetricsAddr(wire.metricsAddr ?? "");
  const secret = wire.networkHostSecret ?? "";
  const description: NodeDescription = {
    ...plain,
    hostname: parseHostname(told.hostname),
    os: plainLine(told.os, WORD),
    architecture: plainLine(told.architecture, WORD),
    resources: parseResources(resources),
    engineVersion: plainLine(told.engineVersion, WORD),
    engineLabels: parseLabels(engineLabels),
    plugins: plugins.map(({ type, name }) => ({
      type: plainLine(type, WORD),
      name: plainLine(name, WORD),
    })),
    skepVersion: plainLine(told.skepVersion, WORD),
    engineId: plainLine(told.engineId, WORD),
    ...(metricsAddr !== "" && { metricsAddr }),
    ...(secret !== "" && { networkHost: parseNetworkHost(secret) }),
    ...(hostNetworks.length > 0 && { hostNetworks }),
    ...(told.devices !== undefined && { devices: parseDevices(told.devices) }),
  };
  checkWireguard(description);
  // The devices have a limit of their own, so that they push no other field over the limit.
  const { devices, ...rest } = description;
  const restBytes = checkBytes("description", bytesOf(rest));
  const bytes = devices === undefined ? restBytes : bytesOf(description);
  checkBytes("devices", bytes - restBytes);
  return { description, bytes };
}

function bytesOf(description: NodeDescription): number {
  return skep.v1.NodeDescription.encode(encodeNodeDescription(description)).finish().length;
}

function checkBytes(field: string, bytes: number): number {
  if (bytes > MAX_BYTES) refuse(field, `${bytes} bytes: expected at most ${MAX_BYTES}`);
  return bytes;
}

function checkCount(field: string, count: number): void {
  if (count > MAX_ITEMS) refuse(field, `${count}: expected at most ${MAX_ITEMS}`);
}

function parseResources({ nanoCpus, memoryBytes, generic }: Resources): Resources {
  checkCount("resources.generic", generic.length);
  return {
    nanoCpus: amount(nanoCpus),
    memoryBytes: amount(memoryBytes),
    generic: generic.map(({ kind, value, count }): GenericResource => {
      const named = value === undefined ? {} : { value: plainLine(value, WORD) };
      return { kind: plainLine(kind, WORD), ...named, count: amount(count) };
    }),
  };
}

function amount(value: number): number {
  return Number.isFinite(value) ? Math.min(Math.max(0, value), Number.MAX_SAFE_INTEGER) : 0;
}

function parseLabels(labels: NodeDescription["engineLabels"]): NodeDescription["engineLabels"] {
  const clean = Object.entries(labels).map(([name, value]): [string, string] => [
    plainLine(name, WORD),
    plainLine(value, MAX_LABEL),
  ]);
  return Object.fromEntries(clean);
}

/** ADDRESS:PORT, without an address if metrics listen everywhere. Invalid text becomes "". */
function parseMetricsAddr(text: string): string {
  const [, host = "", port = ""] = /^\[?([^\]]*)\]?:(\d{1,5})$/.exec(text) ?? [];
  if (parsePort(Number(port)) === undefined) return "";
  if (host === "" || parseIp(host)?.bits === 0n) return `:${port}`;
  const address = parseIpAddress(host === "localhost" ? "127.0.0.1" : host);
  if (address === undefined) return "";
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

/** Drops invalid subnets: they only say what to avoid. */
function parseNetworks(texts: readonly string[]): readonly string[] {
  checkCount("host_networks", texts.length);
  return [...new Set(texts.flatMap((text) => parseSubnet(text) ?? []))];
}

function parseNetworkHost(secret: string): string {
  const id = networkHostId(secret);
  // The value is secret.
  return id ?? refuse("network_host_secret", "expected KEY/NAMESPACE");
}

function checkWireguard(description: NodeDescription): void {
  const { wireguardPublicKey: key, wireguardPort: port } = description;
  const { wireguardNextPublicKey: nextKey, wireguardNextPort: nextPort } = description;
  const pairs = [
    { field: "wireguard", key, port },
    { field: "wireguard_next", key: nextKey, port: nextPort },
  ];
  for (const { field, key, port } of pairs) {
    if (key !== undefined && parseWireguardKey(key) === undefined) {
      refuse(`${field}_public_key`, `${key.length} bytes: expected 32`);
    }
    if (port !== undefined && parsePort(port) === undefined) {
      refuse(`${field}_port`, `${port}: expected 1 to 65535`);
    }
  }
}
