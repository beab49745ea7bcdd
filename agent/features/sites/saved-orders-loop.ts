/**
 * Keeps the orders on disk for root alone, so that an edge serves after a reboot without managers.
 * The keys have a file of their own, which exists only on an edge of a cluster without autolock.
 */
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Rows } from "../../../shared/domain/topic.ts";
import { SETTINGS_KEY, type SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import { readFileIfAny, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { anything, conform, map } from "../../../shared/util/document.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { LoopPorts } from "../../../shared/util/loop-ports.ts";
import type { Orders } from "./orders.ts";

const SITES_FILE = "sites.json";
const KEYS_FILE = "keys.json";
/** Exists if the host's firewall was open. It has no rows. */
const OPEN_FILE = "firewall-was-open.json";
const NO_ROWS: Rows<object> = new Map();
const RETRY_MS = 5_000;
/** A write takes all sites, so the next one waits a millisecond for each, and this long at most. */
const MOST_PAUSE_MS = 1_000;

export interface SavedOrdersOptions extends LoopPorts {
  readonly folder: string;
}

export function removeSavedOrders(folder: string): Promise<void> {
  return rm(folder, { recursive: true, force: true });
}

/** Returns a text that changes with the rules, and with the routes that they protect. */
function rulesIn(rows: Rows<unknown> | undefined): string {
  const sites = [...(rows?.values() ?? [])] as readonly (Partial<SiteOrder> | null)[];
  return JSON.stringify(sites.flatMap((site) => (site?.rules ? [site.routes, site.rules] : [])));
}

export class SavedOrders {
  readonly #options: SavedOrdersOptions;
  readonly #passes: Reconciler;
  #orders: Orders = { sites: undefined, certificates: undefined };
  readonly #written = new Map<string, Rows<object>>();
  #writing: Promise<void> = Promise.resolve();
  #failure = "";
  #wasOpen = false;
  #loaded: Rows<unknown> | undefined;

  constructor(options: SavedOrdersOptions) {
    this.#options = options;
    const onFailure = (error: unknown): void => {
      const failure = `cannot update ${options.folder}: ${messageOf(error)}`;
      if (failure !== this.#failure) options.logger.error({}, failure);
      this.#failure = failure;
    };
    const pass = async (): Promise<null> => {
      this.#writing = this.#write(this.#orders);
      await this.#writing;
      this.#failure = "";
      const pauseMs = Math.min(this.#orders.sites?.size ?? 0, MOST_PAUSE_MS);
      await sleep(options.clock, pauseMs, options.signal);
      return null;
    };
    const loop = { name: "saving the edge's routes" };
    this.#passes = new Reconciler({ loop, ...options, pass, onFailure, retryMs: RETRY_MS });
  }

  /** Empty unless the last write has failed. */
  get failure(): string {
    return this.#failure;
  }

  /** The rows are unchecked. A damaged file counts as none, since the leader sends all again. */
  async load(): Promise<Record<"sites" | "certificates", Rows<unknown> | undefined>> {
    this.#wasOpen = (await this.#read(OPEN_FILE)) !== undefined;
    this.#loaded = await this.#read(SITES_FILE);
    return { sites: this.#loaded, certificates: await this.#read(KEYS_FILE) };
  }

  save(orders: Orders): void {
    this.#orders = orders;
    this.#passes.wake();
  }

  get wasOpen(): boolean {
    return this.#wasOpen;
  }

  saveWasOpen(wasOpen: boolean): void {
    if (wasOpen === this.#wasOpen) return;
    this.#wasOpen = wasOpen;
    this.#passes.wake();
  }

  /** Writes the last orders. Call this when the signal has aborted. */
  async close(): Promise<void> {
    // The pass has reported its own failure.
    await this.#writing.catch(() => {});
    await this.#write(this.#orders);
  }

  async #read(name: string): Promise<Rows<unknown> | undefined> {
    const file = join(this.#options.folder, name);
    try {
      const text = await readFileIfAny(file);
      if (text === undefined) return undefined;
      return new Map(Object.entries(conform(JSON.parse(text), map(anything), "")));
    } catch (error) {
      // The parser's message may quote a key.
      const err = error instanceof SyntaxError ? "expected JSON" : messageOf(error);
      this.#options.logger.warn(
        { file, err },
        "cannot read the edge's file, so it waits for the managers",
      );
      return undefined;
    }
  }

  async #write({ sites, certificates }: Orders): Promise<void> {
    const { folder } = this.#options;
    if (sites === undefined) return;
    if (sites.size === 0) {
      this.#written.clear();
      return removeSavedOrders(folder);
    }
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const settings = sites.get(SETTINGS_KEY);
    const mayKeepKeys = settings?.kind === "settings" && !settings.autolock;
    // A crash during a write leaves a temporary file, which may have keys too.
    const kept = mayKeepKeys ? [SITES_FILE, KEYS_FILE] : [SITES_FILE];
    if (this.#wasOpen) kept.push(OPEN_FILE);
    for (const name of await readdir(folder)) {
      if (kept.includes(name)) continue;
      await rm(join(folder, name), { recursive: true, force: true });
      this.#written.delete(name);
    }
    try {
      await this.#writeRows(SITES_FILE, sites);
      this.#loaded = undefined;
    } catch (error) {
      // After a reboot, the old file would let in whom the new rules keep out.
      if (rulesIn(sites) !== rulesIn(this.#written.get(SITES_FILE) ?? this.#loaded)) {
        this.#written.delete(SITES_FILE);
        await rm(join(folder, SITES_FILE), { force: true });
      }
      throw error;
    }
    if (mayKeepKeys && certificates !== undefined) await this.#writeRows(KEYS_FILE, certificates);
    if (this.#wasOpen) await this.#writeRows(OPEN_FILE, NO_ROWS);
  }

  async #writeRows(name: string, rows: Rows<object>): Promise<void> {
    if (this.#written.get(name) === rows) return;
    const text = JSON.stringify(Object.fromEntries(rows));
    await writeFileAtomic(join(this.#options.folder, name), text, 0o600);
    this.#written.set(name, rows);
  }
}
