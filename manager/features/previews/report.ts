/** Renders previews and their settings for the API. */
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { PreviewSettings } from "../../../shared/domain/objects.ts";
import type {
  PreviewReport,
  PreviewSettingsReport,
} from "../../../shared/features/previews/api.ts";
import { hostsOf } from "../../../shared/features/sites/labels.ts";
import { timestamp } from "../../api/json.ts";
import { isConfined, type PreviewStack } from "../../store/previews.ts";
import type { ReadTx } from "../../store/types.ts";
import { nameOf } from "../stacks/members.ts";
import { absentNodes, otherUsers, ownedBy } from "./belongings.ts";

export function reportPreview(tx: ReadTx, stack: PreviewStack): PreviewReport {
  const { id, owner, meta, preview } = stack;
  const services = ownedBy(tx, "service", owner);
  const hosts = new Set(services.flatMap(({ spec }) => hostsOf(spec)));
  const report: PreviewReport = {
    Name: preview.name,
    Parent: preview.parent,
    Stack: id,
    ID: owner,
    State: services.length > 0 ? "deployed" : "new",
    URLs: [...hosts].sort().map((host) => `https://${host}`),
    CreatedAt: timestamp(meta.createdMs),
    ExpiresAt: timestamp(preview.expiresMs),
    ...(isConfined(preview) && { IsConfined: true }),
  };
  if (preview.removedMs === undefined) return report;
  const State = preview.isReset ? "resetting" : "removing";
  return { ...report, State, WaitsFor: removalWaitsFor(tx, stack) };
}

export function removalWaitsFor(tx: ReadTx, stack: PreviewStack): readonly string[] {
  return [
    // After an election, each node's state is unknown for a moment.
    ...absentNodes(tx, stack)
      .filter(({ status }) => status.state === "down")
      .map((node) => `the node ${hostnameOf(node)}, which may have its data`),
    ...otherUsers(tx, stack).map((user) => `the service ${nameOf(user)}, which uses a part of it`),
  ];
}

export function reportSettings(settings: PreviewSettings): PreviewSettingsReport {
  return {
    Stack: settings.id,
    Domain: settings.domain,
    TLSSecret: settings.tlsSecret,
    AuthSecret: settings.authSecret,
    Max: settings.max,
    LifetimeSeconds: settings.lifeMs / 1000,
    Grants: settings.grants,
    SharedVariables: settings.sharedVariables,
    OpenHosts: settings.openHosts,
  };
}
