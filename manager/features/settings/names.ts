/** Finds what people call the objects that a spec names by id. */
import type { StackVersion } from "../../../shared/domain/objects.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import type { FileId, FileKind } from "../../control/file-versions.ts";
import { dataVersionOf } from "../../store/data-versions.ts";
import type { ReadTx } from "../../store/types.ts";

export interface Names {
  network(id: string): string;
  /** Returns which version of a secret's or a config's data the id stands for. */
  dataVersion(kind: FileKind, id: string): number | undefined;
}

/** @param earlier networks that may have been removed since */
export function namesIn(tx: ReadTx, earlier: StackVersion["networks"] = []): Names {
  return {
    network: (id) =>
      (tx.get("network", id as NetworkId) ?? earlier.find((one) => one.id === id))?.spec.Name ?? id,
    dataVersion: (kind, id) => {
      const file = tx.get(kind, id as FileId);
      return file && dataVersionOf(file);
    },
  };
}
