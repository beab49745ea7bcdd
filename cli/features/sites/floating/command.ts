/** `skep http address` manages the addresses that move to an edge that serves. */

import type { Command } from "commander";
import {
  parseFloatingAddress,
  SCRIPT_FILE,
} from "../../../../shared/features/sites/floating/address.ts";
import {
  type AddressStatus,
  edgesWith,
} from "../../../../shared/features/sites/floating/address-report.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { requirePeers } from "../../../api/node-versions.ts";
import { type OutputOptions, renderRows } from "../../../base/output.ts";
import { type CliContext, warn, withOutput } from "../../../context/context.ts";

const PATH = "/skep/v1/http/addresses";
const COLUMNS = {
  Address: "ADDRESS",
  Holder: "HOLDER",
  Standby: "STANDBY",
  MovedBy: "MOVED BY",
  Problem: "PROBLEM",
};

interface AddOptions {
  readonly interface?: string;
  readonly script?: true;
  readonly askLeader?: true;
}

export function registerAddresses(http: Command, context: CliContext): void {
  const address = http
    .command("address")
    .description("Manage the floating addresses, which move to an edge that serves");
  address
    .command("add")
    .description("Keep an address on one edge that serves")
    .argument("<address>", "An address that no machine has, like 192.0.2.50/24")
    .option(
      "--interface <name>",
      "The edges' interface (default: the one in the address's network)",
    )
    .option("--script", `Call ${SCRIPT_FILE} on the edge, to move a cloud's address`)
    .option(
      "--ask-leader",
      "With --script: an edge that can't reach the leader does not take the address",
    )
    .action(async (Address: string, options: AddOptions) => {
      const { interface: Interface, script: Script, askLeader: AskLeader } = options;
      if (AskLeader) await requirePeers(context);
      const body = { Address, Interface, Script, AskLeader };
      const { Warnings = [] } = await context.api().call(PATH, { method: "POST", body });
      context.write(`${Address}\n`);
      for (const warning of Warnings) warn(context, warning);
    });
  address
    .command("rm")
    .alias("remove")
    .description("Take floating addresses off the edges")
    .argument("<address...>")
    .action(async (typed: readonly string[]) => {
      for (const { address: bare } of typed.map(parseFloatingAddress)) {
        await context.api().call(`${PATH}/${encodeURIComponent(bare)}`, { method: "DELETE" });
        context.write(`${bare}\n`);
      }
    });
  withOutput(
    address
      .command("ls")
      .alias("list")
      .description("List the floating addresses and their holders"),
  ).action(async (options: OutputOptions) => {
    const { Addresses } = await context.api().call(PATH);
    context.write(renderRows(Addresses.map(rowOf), COLUMNS, Addresses, options));
  });
}

function rowOf(status: AddressStatus): Record<keyof typeof COLUMNS | "ID", string> {
  const script = status.AskLeader ? "script, asks leader" : "script";
  return {
    ID: status.Address,
    Address: status.Address,
    Holder: edgesWith(status, "holding").join(", ") || "-",
    Standby: edgesWith(status, "ready").join(", ") || "-",
    MovedBy: status.Script ? script : "keepalived",
    Problem: plainLine(status.Problem),
  };
}
