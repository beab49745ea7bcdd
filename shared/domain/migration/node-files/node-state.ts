/** Migrates a node's `state.json`. */
import { bareHost } from "../../../util/host-port.ts";
import { parseIp } from "../../../util/ip.ts";

type Document = Readonly<Record<string, unknown>>;

/** What `--swarm-default-advertise-addr` names, and the addresses of the device with that name. */
interface DefaultDevice {
  readonly name: string;
  readonly addresses: readonly string[];
}

/**
 * Releases before 0.3.0 stored only the addresses, whatever the operator had named. The advertised
 * address follows the default device if that device has it.
 */
export function migrateNodeState(stored: Document, { name, addresses }: DefaultDevice): Document {
  if (stored["devices"] !== undefined) return stored;
  const bits = parseIp(bareHost(String(stored["advertiseAddr"])))?.bits;
  const follows = bits !== undefined && addresses.some((one) => parseIp(one)?.bits === bits);
  return { ...stored, devices: follows ? { advertiseAddr: name } : {} };
}
