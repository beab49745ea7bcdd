/** Commands for a machine's membership in a cluster. */

import type { Command } from "commander";
import type { NodeAddresses, SwarmInit } from "../../shared/contract/docker.ts";
import type { ApiInfo, ApiVersions } from "../../shared/domain/api/api-types.ts";
import { TRUSTED_LINKS_LABEL } from "../../shared/domain/network/trusted-links.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { readInputText } from "../../shared/node/input-file.ts";
import { CliError, EXIT } from "../base/exit.ts";
import type { OutputOptions } from "../base/output.ts";
import { type Fact, factLines, renderObject } from "../base/output.ts";
import { parseInteger } from "../base/units.ts";
import { type CliContext, gather, parsed, sayObject, withOutput } from "../context/context.ts";
import { changeSpec } from "./settings/cluster-spec.ts";

interface AddressOptions {
  readonly advertiseAddr?: string;
  readonly listenAddr: string;
  readonly dataPathAddr?: string;
  readonly availability: string;
}

export function registerCluster(program: Command, context: CliContext): void {
  registerInit(program, context);
  registerJoin(program, context);
  registerReconnect(program, context);
  registerTokens(program, context);
  program
    .command("leave")
    .description("Take this machine out of its cluster")
    .option("-f, --force", "Leave even as a manager; the cluster may lose its quorum")
    .action(async (options: { force?: boolean }) => {
      await context.api().call("/swarm/leave", {
        method: "POST",
        query: { force: options.force === true },
      });
      context.write("Node left the swarm.\n");
    });
  withOutput(program.command("info").description("Show this node and its cluster"), false).action(
    (options: OutputOptions) => showInfo(context, options),
  );
  withOutput(
    program.command("version").description("Show the versions of skep and skepd"),
    false,
  ).action(async (options: OutputOptions) => {
    const version = await context.api().call("/version");
    context.write(renderObject(version, options, () => versionText(version)));
  });
}

function versionText({ ApiVersion, MinAPIVersion, Components }: ApiVersions): string {
  const parts = Components ?? [];
  return factLines(13, [
    ["skep", SKEP_VERSION],
    ...parts.map(({ Name, Version }): Fact => [Name === "Skep" ? "skepd" : Name, Version]),
    ["API", `${MinAPIVersion} to ${ApiVersion}`],
  ]);
}

function withAddresses(command: Command): Command {
  return command
    .option("--advertise-addr <address>", "Address or interface to advertise to other nodes")
    .option("--listen-addr <address>", "Address to listen on", "0.0.0.0:2377")
    .option("--data-path-addr <address>", "Address or interface for traffic between containers")
    .option("--availability <state>", "active, pause or drain", "active");
}

function addressesOf(options: AddressOptions): NodeAddresses {
  return {
    ListenAddr: options.listenAddr,
    AdvertiseAddr: options.advertiseAddr ?? "",
    DataPathAddr: options.dataPathAddr ?? "",
    Availability: options.availability,
  };
}

interface InitOptions extends AddressOptions {
  readonly forceNewCluster?: boolean;
  readonly autolock?: boolean;
  readonly certExpiry?: number;
  readonly taskHistoryLimit?: number;
  readonly dispatcherHeartbeat?: number;
  readonly snapshotInterval?: number;
  readonly maxSnapshots?: number;
  readonly dataPathPort?: number;
  readonly defaultAddrPool?: readonly string[];
  readonly defaultAddrPoolMaskLength?: number;
  readonly trustedLinks?: string;
}

function registerInit(program: Command, context: CliContext): void {
  withAddresses(program.command("init").description("Start a cluster on this machine"))
    .option("--force-new-cluster", "Start again from this manager's state alone")
    .option("--autolock", "Lock managers: after a restart they need the unlock key")
    .addOption(parsed("--cert-expiry <duration>", "Validity of node certificates"))
    .addOption(parsed("--task-history-limit <n>", "Tasks kept per slot", parseInteger))
    .addOption(parsed("--dispatcher-heartbeat <duration>", "Five heartbeats of a node"))
    .addOption(parsed("--snapshot-interval <n>", "Log entries between two snapshots"))
    .addOption(parsed("--max-snapshots <n>", "Older snapshots that are kept"))
    .addOption(parsed("--data-path-port <port>", "UDP port for traffic between containers"))
    .option("--default-addr-pool <cidr>", "Address pool for networks; can be repeated", gather)
    .addOption(parsed("--default-addr-pool-mask-length <bits>", "Prefix length of each network"))
    .option("--trusted-links <ranges>", "Public addresses that need no encryption, or all")
    .action(async (options: InitOptions) => {
      const nodeId = await context.api().call("/swarm/init", {
        method: "POST",
        body: initBody(options),
      });
      context.write(`Swarm initialized: current node (${nodeId}) is now a manager.\n\n`);
      await printJoinCommand(context, "worker");
      if (options.autolock === true) await printUnlockKey(context, false);
    });
}

function initBody(options: InitOptions): SwarmInit {
  const AutoLockManagers = options.autolock === true;
  const { trustedLinks } = options;
  return {
    ...addressesOf(options),
    ForceNewCluster: options.forceNewCluster === true,
    AutoLockManagers,
    DataPathPort: options.dataPathPort,
    DefaultAddrPool: options.defaultAddrPool,
    SubnetSize: options.defaultAddrPoolMaskLength,
    // JSON drops undefined fields.
    Spec: {
      ...(trustedLinks !== undefined && { Labels: { [TRUSTED_LINKS_LABEL]: trustedLinks } }),
      CAConfig: { NodeCertExpiry: options.certExpiry },
      Orchestration: { TaskHistoryRetentionLimit: options.taskHistoryLimit },
      Dispatcher: { HeartbeatPeriod: options.dispatcherHeartbeat },
      Raft: {
        SnapshotInterval: options.snapshotInterval,
        KeepOldSnapshots: options.maxSnapshots,
      },
      EncryptionConfig: { AutoLockManagers },
    },
  };
}

function registerJoin(program: Command, context: CliContext): void {
  withAddresses(program.command("join").description("Join this machine to a cluster"))
    .argument("<address>", "host:port of a manager")
    .requiredOption("--token <token>", "What `skep join-token` shows; - reads standard input")
    .action(async (address: string, options: AddressOptions & { token: string }, self: Command) => {
      const token = options.token === "-" ? (await readInputText("-")).trim() : options.token;
      const body = { ...addressesOf(options), RemoteAddrs: [address], JoinToken: token };
      const join = (more = {}): Promise<unknown> =>
        context.api().call("/swarm/join", { method: "POST", body: { ...body, ...more } });
      await join().catch((error: unknown) => {
        const reason = error instanceof CliError ? error.reason : undefined;
        const ListenAddr = reason?.kind === "swarm-has-port" && reason.address;
        if (!ListenAddr || self.getOptionValueSource("listenAddr") !== "default") throw error;
        context.note(`A Docker Swarm has the usual port, so this node uses ${ListenAddr}.\n`);
        return join({ ListenAddr });
      });
      const info = await context.api().call("/info");
      const role = info.Swarm.ControlAvailable ? "manager" : "worker";
      context.write(`This node joined a swarm as a ${role}.\n`);
    });
}

function registerReconnect(program: Command, context: CliContext): void {
  program
    .command("reconnect")
    .description("Change this node's addresses, or tell it a manager's; its tasks keep running")
    .argument("[manager...]", "host:port of a manager that has moved")
    .option("--advertise-addr <address>", "Address or interface to advertise to other nodes")
    .option("--listen-addr <address>", "Address or interface to listen on")
    .option("--data-path-addr <address>", "Address or interface for traffic between containers")
    .action(async (managers: string[], options: Partial<AddressOptions>) => {
      await context.api().call("/skep/v1/reconnect", {
        method: "POST",
        body: {
          ListenAddr: options.listenAddr,
          AdvertiseAddr: options.advertiseAddr,
          DataPathAddr: options.dataPathAddr,
          RemoteAddrs: managers,
        },
      });
      const { Swarm } = await context.api().call("/info");
      context.write(`This node reconnects to its swarm from ${Swarm.NodeAddr}.\n`);
    });
}

function registerTokens(program: Command, context: CliContext): void {
  program
    .command("join-token")
    .description("Show how another machine joins")
    .argument("<role>", "worker or manager")
    .option("--rotate", "Make a new token; the old one is refused from now on")
    .option("-q, --quiet", "Print only the token")
    .action(async (role: string, options: { rotate?: boolean; quiet?: boolean }) => {
      if (role !== "worker" && role !== "manager") {
        throw new CliError(EXIT.usage, `role: invalid value "${role}": expected worker or manager`);
      }
      if (options.rotate === true) {
        const flag = role === "worker" ? "rotateWorkerToken" : "rotateManagerToken";
        await changeSpec(context, (spec) => spec, { [flag]: true });
      }
      if (options.quiet === true) context.write(`${await tokenOf(context, role)}\n`);
      else await printJoinCommand(context, role);
    });
  program
    .command("unlock-key")
    .description("Show the key that unlocks managers after a restart")
    .option("--rotate", "Make a new key")
    .option("-q, --quiet", "Print only the key")
    .action(async (options: { rotate?: boolean; quiet?: boolean }) => {
      if (options.rotate === true)
        await changeSpec(context, (spec) => spec, { rotateManagerUnlockKey: true });
      await printUnlockKey(context, options.quiet === true);
    });
  program
    .command("unlock")
    .description("Unlock this manager")
    .argument("<key>", "SWMKEY-1-…")
    .action(async (key: string) => {
      await context.api().call("/swarm/unlock", { method: "POST", body: { UnlockKey: key } });
    });
}

async function tokenOf(context: CliContext, role: "worker" | "manager"): Promise<string> {
  const { JoinTokens } = await context.api().call("/swarm");
  return role === "worker" ? JoinTokens.Worker : JoinTokens.Manager;
}

async function printJoinCommand(context: CliContext, role: "worker" | "manager"): Promise<void> {
  const token = await tokenOf(context, role);
  const info = await context.api().call("/info");
  const self = info.Swarm.RemoteManagers?.find((peer) => peer.NodeID === info.Swarm.NodeID);
  const address = self?.Addr ?? `${info.Swarm.NodeAddr}:2377`;
  context.write(
    `To add a ${role} to this swarm, run the following command on it:\n\n` +
      `    skep join --token ${token} ${address}\n\n`,
  );
}

export async function printUnlockKey(context: CliContext, quiet: boolean): Promise<void> {
  const answer = await context.api().call("/swarm/unlockkey");
  if (answer.UnlockKey === "")
    throw new CliError(
      EXIT.failed,
      "autolock is off: there is no key. `skep settings set autolock on` turns it on.",
    );
  if (quiet) return context.write(`${answer.UnlockKey}\n`);
  context.write(
    `To unlock a manager after it restarts, run \`skep unlock\` with this key:\n\n` +
      `    ${answer.UnlockKey}\n\nKeep it safe: without it a restarted manager stays locked.\n`,
  );
}

async function showInfo(context: CliContext, options: OutputOptions): Promise<void> {
  const info = await context.api().call("/info");
  sayObject(context, info, options, () => infoText(info));
}

function infoText({ Name, ServerVersion, Swarm: local }: ApiInfo): string {
  const member = local.NodeID !== "";
  const manager = local.ControlAvailable;
  const answer = manager ? "yes" : "no";
  const rise = local.FeatureLevelRise ? `, ${local.FeatureLevelRise}` : "";
  return factLines(11, [
    ["Name", Name],
    ["Version", ServerVersion],
    ["Swarm", local.LocalNodeState],
    ["Error", local.Error || undefined],
    ["Node ID", local.NodeID || undefined],
    ["Address", member ? local.NodeAddr : undefined],
    ["Manager", member ? answer : undefined],
    ["Cluster", manager ? (local.Cluster?.ID ?? "") : undefined],
    ["Nodes", manager ? `${local.Nodes ?? 0} (${local.Managers ?? 0} managers)` : undefined],
    ["Level", local.FeatureLevel?.toString().concat(rise)],
    ...(local.RemoteManagers ?? []).map((peer): Fact => ["Manager", `${peer.Addr} ${peer.NodeID}`]),
  ]);
}
