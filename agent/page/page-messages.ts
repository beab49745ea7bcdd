/** Between skepd and the thread of its web page. */
import type { KeyPair } from "../../shared/node/tls.ts";
import type { LocalNodeStatus } from "../membership/lifecycle.ts";

export interface PageThreadOptions {
  /** As in `--ui-addr`. */
  readonly uiAddr: string;
  /** A unix socket with the Docker API for the page. */
  readonly apiSocket: string;
  /** With the page's files, and a slash at the end. */
  readonly assets: string;
  readonly certificate: KeyPair;
  readonly status: LocalNodeStatus;
}

export type ToPage =
  | { readonly kind: "status"; readonly status: LocalNodeStatus }
  | { readonly kind: "certificate"; readonly certificate: KeyPair };

export type FromPage =
  | { readonly kind: "listening" }
  | {
      readonly kind: "log";
      readonly level: "debug" | "info" | "warn" | "error";
      readonly fields: object;
      readonly message: string;
    };
