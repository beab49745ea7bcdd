/**
 * A model of a node's part in moves (shared/features/volume-moves/transfer-topic.ts). A volume's content is the
 * number of writes that it has got, so a lost write shows as a smaller number.
 */

import type { Rows } from "../../shared/domain/topic.ts";
import { oldCopyName, parseCopyName, stagingName } from "../../shared/domain/volumes/copy-names.ts";
import { markedIdentity } from "../../shared/domain/volumes/volume-identity.ts";
import type {
  CopyOrder,
  CopyReportRow,
  FoundCopy,
} from "../../shared/features/volume-copies/copies-topic.ts";
import type {
  TransferAction,
  TransferOrder,
  TransferReport,
} from "../../shared/features/volume-moves/transfer-topic.ts";

export interface ModelNode {
  /** Whether a container runs with the volume. */
  isInUse(volume: string): boolean;
  /** The other nodes that this one can reach. */
  peers(): readonly ModelDisk[];
}

type Result = Omit<TransferReport, "action" | "pass">;
const DONE = { state: "done" } as const;
const WORKING = { state: "working" } as const;
export const MODEL_BYTES = 1_000;
/** The content of every snapshot. */
export const SNAPSHOT_WRITES = 1_000_000;

export class ModelDisk {
  /** Identities by name. */
  readonly volumes: Map<string, string>;
  /** By identity. */
  readonly writes = new Map<string, number>();
  /** By the id of the transfer. */
  readonly staged = new Map<string, { writes: number; isLast: boolean }>();
  readonly oldCopies = new Map<string, number>();
  /** The volume of each transfer. */
  readonly #volumeOf = new Map<string, string>();
  /** The node says that these fail, with this message. */
  readonly failing = new Map<TransferAction, string>();
  /** The node works on these for ever. */
  readonly hanging = new Set<TransferAction>();
  freeBytes = 1e9;
  readonly #node: ModelNode;
  #orders: Rows<TransferOrder> = new Map();
  #reports = new Map<string, { order: string; report: TransferReport }>();

  constructor(node: ModelNode, volumes: Map<string, string> = new Map()) {
    this.#node = node;
    this.volumes = volumes;
  }

  contentOf(volume: string): number | undefined {
    const identity = this.volumes.get(volume);
    return identity === undefined ? undefined : (this.writes.get(identity) ?? 0);
  }

  write(volume: string): void {
    this.writes.set(this.volumes.get(volume) ?? "", (this.contentOf(volume) ?? 0) + 1);
  }

  /** The agent forgets its orders and how far it got, and the disk stays. */
  restart(): void {
    this.#orders = new Map();
    this.#reports = new Map();
  }

  take(orders: Rows<TransferOrder>): void {
    this.#orders = orders;
    for (const { transferId, volume } of orders.values()) this.#volumeOf.set(transferId, volume);
    for (const [key, { order }] of this.#reports) {
      if (JSON.stringify(orders.get(key)) !== order) this.#reports.delete(key);
    }
  }

  /** Works on each open order once, and returns all reports. */
  work(): Rows<TransferReport> {
    for (const [key, order] of this.#orders) {
      const state = this.#reports.get(key)?.report.state ?? "working";
      if (state !== "working") continue;
      const { action } = order;
      const report = { action, ...("pass" in order && { pass: order.pass }), ...this.#do(order) };
      this.#reports.set(key, { order: JSON.stringify(order), report });
    }
    return new Map([...this.#reports].map(([key, { report }]) => [key, report]));
  }

  /** Carries out the orders of the topic of copies, and returns all of its reports. */
  answer(orders: Rows<CopyOrder>): Rows<CopyReportRow> {
    const rows = new Map<string, CopyReportRow>();
    for (const [key, order] of orders) {
      const { role, transferId = "" } = ("name" in order && parseCopyName(order.name)) || {};
      const copies = role === "old" ? this.oldCopies : this.staged;
      const isThere = role ? copies.has(transferId) : this.volumes.has(order.name);
      if (order.action === "delete")
        role ? copies.delete(transferId) : this.volumes.delete(order.name);
      const size = isThere && { size: { bytes: MODEL_BYTES, files: 1, lastWriteMs: 0 } };
      rows.set(key, { kind: "answer", id: order.id, ...size });
    }
    const hold = (volume: string, copy: Partial<FoundCopy>): void => {
      const copies = [...(rows.get(`has/${volume}`)?.copies ?? [])];
      copies.push({ identity: "", isTorn: false, ...copy });
      rows.set(`has/${volume}`, { kind: "holding", copies, hasUnknownTask: false });
    };
    for (const [name, identity] of this.volumes) hold(name, { name, role: "other", identity });
    for (const [id, volume] of this.#volumeOf) {
      if (this.oldCopies.has(id)) hold(volume, { name: oldCopyName(volume, id), role: "old" });
      const isTorn = this.staged.get(id)?.isLast === false;
      if (this.staged.has(id)) hold(volume, { name: stagingName(id), role: "incoming", isTorn });
    }
    return rows;
  }

  #do(order: TransferOrder): Result {
    const { action, transferId, volume } = order;
    const message = this.failing.get(action);
    if (message !== undefined) return { state: "failed", message };
    if (this.hanging.has(action)) return WORKING;
    const isOurs = this.volumes.get(volume) === markedIdentity(transferId);
    const taken = { state: "failed", message: `it has another volume ${volume}` } as const;
    switch (order.action) {
      case "measure":
        return { ...DONE, bytes: MODEL_BYTES };
      case "probe":
        return this.volumes.has(volume) && !order.replaces
          ? taken
          : { ...DONE, freeBytes: this.freeBytes };
      case "send":
        return WORKING;
      case "fill":
        return this.#fill(order);
      case "adopt":
        if (!isOurs && this.volumes.has(volume) && !order.replaces) return taken;
        return this.#adopt(order, isOurs);
      case "set-aside":
        if (this.#node.isInUse(volume)) return WORKING;
        if ([this.volumes.get(volume), ""].includes(order.identity)) this.#setAside(order);
        return { ...DONE, ...this.#oldCopyOf(order) };
      case "discard":
        this.oldCopies.delete(transferId);
        return DONE;
      case "abandon":
        if (isOurs) this.staged.set(transferId, { writes: this.contentOf(volume), isLast: true });
        if (isOurs) this.volumes.delete(volume);
        if (!order.keeps) this.staged.delete(transferId);
        return DONE;
    }
  }

  /** Unlike a real source, the model serves the last pass also while a container still writes. */
  #fill({ transferId, volume, from, pass, isLast }: TransferOrder<"fill">): Result {
    const sends = (order: TransferOrder): boolean =>
      order.action === "send" && order.transferId === transferId && order.pass === pass;
    const source = this.#node.peers().find((peer) => [...peer.#orders.values()].some(sends));
    const writes = from.kind === "snapshot" ? SNAPSHOT_WRITES : source?.contentOf(volume);
    if (writes === undefined) return WORKING;
    this.staged.set(transferId, { writes, isLast });
    return DONE;
  }

  #adopt(order: TransferOrder<"adopt">, isOurs: boolean): Result {
    const { transferId, volume } = order;
    const identity = markedIdentity(transferId);
    const staged = this.staged.get(transferId);
    if (!isOurs) {
      if (staged?.isLast !== true) return { state: "failed", message: "it had no last pass" };
      this.#setAside(order);
      this.volumes.set(volume, identity);
      this.writes.set(identity, staged.writes);
      this.staged.delete(transferId);
    }
    return { ...DONE, identity, ...this.#oldCopyOf(order) };
  }

  #setAside({ transferId, volume }: TransferOrder): void {
    const content = this.contentOf(volume);
    if (content === undefined || this.oldCopies.has(transferId)) return;
    this.oldCopies.set(transferId, content);
    this.volumes.delete(volume);
  }

  #oldCopyOf({ transferId, volume }: TransferOrder): { readonly oldCopy?: string } {
    return this.oldCopies.has(transferId) ? { oldCopy: oldCopyName(volume, transferId) } : {};
  }
}
