/** `skep access listen` turns the port for logins on or off, and says which managers have it. */
import { type Command, Option } from "commander";
import {
  DEFAULT_ACCESS_PORT,
  type ManagerPort,
  PORT_PATH,
  type PortStatus,
} from "../../../shared/features/access/api.ts";
import { formatHostPort } from "../../../shared/util/host-port.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { factLines, renderRows } from "../../base/output.ts";
import { poll } from "../../base/poll.ts";
import { type CliContext, gather, parsed } from "../../context/context.ts";

interface ListenOptions {
  readonly port?: number;
  readonly name?: readonly string[];
  readonly nameRm?: readonly string[];
  readonly newCa?: boolean;
  readonly off?: boolean;
  readonly show?: boolean;
  readonly json?: boolean;
}

const OFF = "The port for logins is off.\n";
const WAIT_MS = 20_000;
const LOOK_MS = 200;
const COLUMNS = { Node: "MANAGER", Address: "ADDRESS", State: "STATE" };
const CHANGES = ["port", "name", "nameRm", "newCa"];

export function registerListen(access: Command, context: CliContext): void {
  access
    .command("listen")
    .description("Open the port for logins on all managers, also on those that come later")
    .addOption(
      parsed("--port <port>", `TCP port (default: the present one, or ${DEFAULT_ACCESS_PORT})`),
    )
    .option("--name <host>", "Add a name or address at which clients reach managers", gather)
    .option("--name-rm <host>", "Remove such a name", gather)
    .option("--new-ca", "Replace the logins' CA: all certificates and the fingerprint stop working")
    .addOption(new Option("--off", "Close the port, and end its connections").conflicts(CHANGES))
    .addOption(new Option("--show", "Only show the port").conflicts([...CHANGES, "off"]))
    .option("--json", "Print its state as JSON")
    .action((options: ListenOptions) => listen(context, options));
}

async function listen(context: CliContext, options: ListenOptions): Promise<void> {
  const api = context.api();
  const { port: Port, name: Names, nameRm: RemoveNames, newCa: NewCA } = options;
  if (options.off === true) {
    await api.call(PORT_PATH, { method: "DELETE" });
    // This command's own connection may have used the port.
    return context.write(options.json === true ? "{}\n" : OFF);
  }
  if (options.show !== true) {
    await api.call(PORT_PATH, { method: "POST", body: { Port, Names, RemoveNames, NewCA } });
  }
  const status = await reportedStatus(context);
  context.write(options.json === true ? `${JSON.stringify(status)}\n` : statusText(status));
  if (status.Port !== undefined && options.show !== true && options.json !== true) {
    context.note(
      `A firewall must allow this port on every manager: \`ufw allow ${status.Port}/tcp\`\n`,
    );
  }
  const closed = status.Managers.filter(({ State }) => State !== "listening");
  if (status.Port === undefined || closed.length === 0) return;
  const names = closed.map(({ Node }) => Node).join(", ");
  const next = "Each manager keeps trying. `skep access listen --show` says how far they are";
  throw new CliError(EXIT.notConverged, `the port is not open on ${names}. ${next}`);
}

/** Waits until each manager that is up has tried to open the port. */
function reportedStatus(context: CliContext): Promise<PortStatus> {
  return poll(context, {
    everyMs: LOOK_MS,
    deadline: context.now() + WAIT_MS,
    interrupted: "interrupted",
    ask: () => context.api().call(PORT_PATH, { signal: context.signal }),
    until: ({ Port, Managers }) =>
      Port === undefined || Managers.every(({ State }) => State !== "unknown"),
  });
}

function statusText({ Port: port, Names, Fingerprint, Managers }: PortStatus): string {
  if (port === undefined) return OFF;
  const rowOf = ({ Node, Address: host, State, Error: error }: ManagerPort) => ({
    Node,
    Address: formatHostPort({ host, port }),
    State: error === undefined ? State : `${State}: ${error}`,
  });
  const facts = factLines(13, [
    ["Port", `${port}/tcp`],
    ["Names", Names.join(", ") || undefined],
    ["Fingerprint", Fingerprint],
  ]);
  return `${facts}\n${renderRows(Managers.map(rowOf), COLUMNS, Managers, {})}`;
}
