/** Plans the commands that take an overlay's devices and entries from what the kernel has to the plan. */
import { type CommandText, cmd } from "../commands/command-text.ts";
import {
  bridgeState,
  entriesThere,
  type LinkView,
  type SeenEntries,
  vxlanState,
} from "../commands/links.ts";
import {
  addVxlan,
  createBridge,
  diffEntries,
  type LinkCommands,
  type OverlayPlan,
  placeVxlan,
  rightBridge,
} from "./plan-overlay.ts";

/** They run in this order: `removals`, `inTunnels`, `ip`, `bridge`. */
export interface DeviceCommands extends LinkCommands {
  readonly removals: readonly CommandText[];
  readonly inTunnels: readonly CommandText[];
}

export const NO_COMMANDS: DeviceCommands = { removals: [], inTunnels: [], ip: [], bridge: [] };

export interface SeenKernel {
  readonly links: readonly LinkView[];
  readonly seen: SeenEntries;
  /** The containers' veths, if the bridge is absent. */
  readonly ports: readonly string[];
  /** The file of the host's namespace. */
  readonly host: CommandText;
}

export function planDevices(
  overlay: OverlayPlan,
  { links, seen, ports, host }: SeenKernel,
): DeviceCommands {
  const [bridge, vxlan] = [bridgeState(overlay, links), vxlanState(overlay, links)];
  const isNew = vxlan === "absent" || vxlan === "other";
  const add = isNew ? [addVxlan(overlay, host)] : [];
  const place = placeVxlan(overlay);
  const there = entriesThere(overlay, seen);
  // A change of the devices can make the kernel forget the neighbours, so all are written again.
  const isRight = bridge === "right" && vxlan === "right";
  const entries = diffEntries(overlay, {
    neighbours: isRight ? there.neighbours : new Map(there.neighbours.keys().map((ip) => [ip, ""])),
    forwards: isNew ? new Map() : there.forwards,
  });
  return {
    removals: vxlan === "other" ? [cmd`link del ${overlay.vxlan}`] : [],
    inTunnels: overlay.encrypted ? add : [],
    ip: [
      ...{ absent: createBridge(overlay, ports), astray: rightBridge(overlay), right: [] }[bridge],
      ...(overlay.encrypted ? [] : add),
      ...(vxlan === "right" ? [] : place.ip),
      ...entries.ip,
    ],
    bridge: [...place.bridge, ...entries.bridge],
  };
}
