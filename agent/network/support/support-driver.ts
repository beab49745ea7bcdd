/** Finds out whether this host can have the cluster's networks, and says so if it can't. */
import { release } from "node:os";
import { NEVER } from "../../../shared/node/abort-with.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { NetCommands } from "../kernel/commands/commands-driver.ts";
import type { LeftOut } from "../parse-rows.ts";
import { describeNftRefusal } from "./nft-refusal.ts";
import { planTrial, type TrialScope } from "./plan-trial.ts";

const TOOLS = [
  { tool: "ip", flag: "-V", from: "iproute2" },
  { tool: "bridge", flag: "-V", from: "iproute2" },
  { tool: "nsenter", flag: "--version", from: "util-linux" },
  { tool: "unshare", flag: "--version", from: "util-linux" },
  { tool: "flock", flag: "--version", from: "util-linux" },
] as const;
const HASHED = "published UDP ports and sticky services";

interface Fault {
  /** False: only published UDP ports and sticky services fail. */
  readonly isTotal: boolean;
  readonly reason: string;
}

export class NetworkSupport {
  readonly #logger: Logger;
  readonly #commands: NetCommands;
  #search: Promise<Fault | undefined> | undefined;
  #fault: Fault | undefined;

  constructor(logger: Logger, commands: NetCommands = new NetCommands([])) {
    this.#logger = logger;
    this.#commands = commands;
  }

  /**
   * Tries again after a fault, so that a node finds what was installed before it joins a cluster.
   * @returns why this host can't have the cluster's networks; undefined if it can
   */
  async lacking(): Promise<string | undefined> {
    this.#search ??= this.#findFault();
    const fault = await this.#search;
    if (fault !== undefined) this.#search = undefined;
    if (fault !== undefined && fault.reason !== this.#fault?.reason) {
      this.#logger.warn({ reason: fault.reason }, effectOf(fault));
    }
    this.#fault = fault;
    return fault?.isTotal === true ? fault.reason : undefined;
  }

  /** For the doctor: what fails on a host that has networks. */
  get leftOut(): readonly LeftOut[] {
    return this.#fault?.isTotal === false ? [{ row: HASHED, why: this.#fault.reason }] : [];
  }

  /** For `docker info`. */
  get warnings(): readonly string[] {
    const fault = this.#fault;
    return fault === undefined ? [] : [`WARNING: ${effectOf(fault)}: ${fault.reason}`];
  }

  async #findFault(): Promise<Fault | undefined> {
    if (process.getuid?.() !== 0) return { isTotal: true, reason: "skepd does not run as root" };
    try {
      const [refusal, ...faults] = await Promise.all([
        this.#tryRules("full"),
        ...TOOLS.map((tool) => this.#tryTool(tool)),
      ]);
      const total =
        faults.find((fault) => fault !== undefined) ??
        (refusal === undefined ? undefined : await this.#tryRules("basic"));
      if (total !== undefined) return { isTotal: true, reason: total };
      return refusal === undefined ? undefined : { isTotal: false, reason: refusal };
    } catch (error) {
      // Such as a file that may not be executed. The error names the command.
      return { isTotal: true, reason: messageOf(error) };
    }
  }

  async #tryTool({ tool, flag, from }: (typeof TOOLS)[number]): Promise<string | undefined> {
    const { code, stderr } = await this.#commands.run(tool, [flag], NEVER);
    if (code === 0) return undefined;
    if (code === 127) return notInstalled(tool, from);
    return `${tool} does not work: ${stderr.trim() || `exit status ${code}`}`;
  }

  /** The kernel checks the transaction too, and then discards it. */
  async #tryRules(scope: TrialScope): Promise<string | undefined> {
    const check = ["-c", "-f", "-"];
    const { code, stderr } = await this.#commands.run("nft", check, NEVER, planTrial(scope));
    if (code === 0) return undefined;
    if (code === 127) return notInstalled("nft", "nftables");
    if (code === -1) {
      // This is no refusal, so the trial of fewer rules would say nothing.
      const why = stderr.split("\n")[0];
      throw new Error(
        `nft did not finish its trial of Skep's rules (${why}): restart skepd to try again`,
      );
    }
    const { stdout: version } = await this.#commands.run("nft", ["--version"], NEVER);
    return describeNftRefusal(stderr, version, release());
  }
}

function notInstalled(tool: string, from: string): string {
  return `${tool} is not installed: install ${from}, then restart skepd`;
}

function effectOf({ isTotal }: Fault): string {
  const what = isTotal ? "cluster networks" : HASHED;
  return `${what} are unavailable on this node`;
}
