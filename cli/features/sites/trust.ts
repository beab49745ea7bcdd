/** `skep http trust` prints or replaces the proxies whose word about a visitor the edges believe. */
import type { Command } from "commander";
import { readNetworks } from "../../../shared/features/sites/network-list.ts";
import { ADDRESS_HEADERS } from "../../../shared/features/sites/trust.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, warn } from "../../context/context.ts";

interface TrustOptions {
  readonly header?: string;
  readonly proxyProtocol?: true;
  readonly none?: true;
}

export function registerTrust(http: Command, context: CliContext): void {
  http
    .command("trust")
    .description("Print or replace the proxies in front of the edges")
    .argument("[network...]", "The proxies' addresses or networks, like 10.0.0.0/8")
    .option(
      "--header <name>",
      `The header with the visitor's address: ${ADDRESS_HEADERS.join(", ")} (default: the first)`,
    )
    .option("--proxy-protocol", "The proxies begin each connection with a PROXY header")
    .option("--none", "Trust no proxy")
    .action(async (typed: readonly string[], options: TrustOptions) => {
      if (typed.length > 0 || Object.keys(options).length > 0) {
        const { header: Header, proxyProtocol: ProxyProtocol } = options;
        const body = { Networks: networksOf(typed, options), Header, ProxyProtocol };
        const { Warnings = [] } = await context
          .api()
          .call("/skep/v1/http/trust", { method: "POST", body });
        for (const warning of Warnings) warn(context, warning);
      }
      const { Trust } = await context.api().call("/skep/v1/http");
      if (Trust === undefined) return context.note("The edges trust no proxy.\n");
      const how = `${Trust.ProxyProtocol ? "the PROXY protocol and " : ""}${Trust.Header}`;
      context.note(`The edges believe ${how} from:\n`);
      context.write(Trust.Networks.map((network) => `${network}\n`).join(""));
    });
}

function networksOf(
  typed: readonly string[],
  { none, ...others }: TrustOptions,
): readonly string[] {
  if (none) {
    if (typed.length === 0 && Object.keys(others).length === 0) return [];
    throw new CliError(EXIT.usage, "--none takes no network and no other option");
  }
  const networks = readNetworks(typed.join(" "));
  if (!("problem" in networks)) return networks;
  throw new CliError(
    EXIT.usage,
    `expected the proxies' networks, like 10.0.0.0/8; ${networks.problem}`,
  );
}
