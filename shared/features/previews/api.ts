/** The documents of `skep preview` and `skep up --preview`. */
import type { MoveReport } from "../volume-moves/move-report.ts";

export const PREVIEWS_PATH = "/skep/v1/previews";

/** A field that is absent keeps its value. */
export interface PreviewSettingsChange {
  /** The previews' hosts are names directly below it. */
  readonly Domain?: string | undefined;
  /** The name of a secret with a certificate for `*.DOMAIN`. */
  readonly TLSSecret?: string | undefined;
  /** Each host gets a certificate of its own, from the cluster's ACME server. */
  readonly ACME?: boolean | undefined;
  /** The name of a secret with the users who may visit. */
  readonly AuthSecret?: string | undefined;
  /** How many previews the stack may have. */
  readonly Max?: number | undefined;
  /** A preview is removed so long after its last deploy. */
  readonly LifetimeSeconds?: number | undefined;
  /** The previews get these grants, like `network=mail`. */
  readonly Grants?: readonly string[];
  readonly RemoveGrants?: readonly string[];
  /** The previews may connect to the hosts in these variables. */
  readonly SharedVariables?: readonly string[];
  readonly RemoveSharedVariables?: readonly string[];
  /** The previews may connect to these: names, `*.DOMAIN`, addresses, subnets, or `all`. */
  readonly OpenHosts?: readonly string[];
  readonly RemoveOpenHosts?: readonly string[];
}

export interface PreviewSettingsReport {
  readonly Stack: string;
  readonly Domain: string;
  readonly TLSSecret?: string | undefined;
  readonly AuthSecret: string;
  readonly Max: number;
  readonly LifetimeSeconds: number;
  readonly Grants: readonly string[];
  readonly SharedVariables: readonly string[];
  /** Absent if empty. */
  readonly OpenHosts?: readonly string[] | undefined;
}

export interface EnabledPreviews extends PreviewSettingsReport {
  /** What would refuse a preview now. */
  readonly Warnings: readonly string[];
}

export interface PreviewRequest {
  /** Like `pr-42`. */
  readonly Name: string;
  /** Volumes that have no data yet start empty. */
  readonly Empty?: boolean | undefined;
  /** The names of the variables that the deploy sets itself. */
  readonly Overridden?: readonly string[];
  /** Refuses what would refuse a reset, and begins no restore. */
  readonly Resets?: boolean | undefined;
  /** Begins to reset the preview with this `ID`. It loses its services and data, and is then `new`. */
  readonly ResetID?: string;
}

export interface PreviewReport {
  readonly Name: string;
  readonly Parent: string;
  /** The preview's own stack. */
  readonly Stack: string;
  /** The deploy's `Preview` names it. A later preview of the same name has another one. */
  readonly ID: string;
  readonly State: "new" | "deployed" | "resetting" | "removing";
  readonly URLs: readonly string[];
  readonly CreatedAt: string;
  readonly ExpiresAt: string;
  /** It reaches only its networks and the hosts that an admin has opened. */
  readonly IsConfined?: boolean;
  /** What keeps its reset or removal from ending. */
  readonly WaitsFor?: readonly string[];
}

export interface OpenedPreview extends PreviewReport {
  /** This request has created it. */
  readonly IsCreated: boolean;
  readonly Settings: PreviewSettingsReport;
  /** The preview's host for each of the parent's. */
  readonly Hosts: Readonly<Record<string, string>>;
  /** The hosts outside the preview that its variables may name. */
  readonly AcceptedHosts: readonly string[];
  /** No service may mount their volumes until these have ended. */
  readonly Restores: readonly MoveReport[];
  /** Say which data the preview starts on. */
  readonly Notes: readonly string[];
}
