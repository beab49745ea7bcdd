/** Parses how the operator names a machine: as ssh does, with an optional port. */
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";

export interface MachineAddress {
  /** Like `root@example.com:2222`. With `ssh://` before it, it is a URL. */
  readonly text: string;
  /** What ssh gets: HOST or USER@HOST, where HOST may be a name in ssh's configuration. */
  readonly destination: string;
  readonly host: string;
  readonly port: string | undefined;
}

const ADDRESS =
  /^(?:ssh:\/\/)?(?<user>\w[\w.@+-]*@)?(?:(?<name>\w[\w.-]*)|\[(?<ip>[\da-f:.]+)\])(?::(?<port>\d+))?\/?$/i;
const BARE_IPV6 = /^(.+@)?([\da-f]*:[\da-f]*:[\da-f:.]*)$/i;

export function parseMachineAddress(given: string): MachineAddress {
  const {
    user = "",
    name,
    ip,
    port,
  } = ADDRESS.exec(given.replace(BARE_IPV6, "$1[$2]"))?.groups ?? {};
  const host = name ?? ip;
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535) {
    throw new CliError(
      EXIT.usage,
      `machine: invalid value "${escapedLine(given)}": expected [USER@]HOST[:PORT], like root@203.0.113.1`,
    );
  }
  const text = `${user}${name ?? `[${ip}]`}${port === undefined ? "" : `:${port}`}`;
  return { text, destination: `${user}${host}`, host, port };
}

/** The command with which a person logs in. */
export function sshCommandOf({ destination, port }: MachineAddress): string {
  return `ssh ${port === undefined ? "" : `-p ${port} `}${destination}`;
}
