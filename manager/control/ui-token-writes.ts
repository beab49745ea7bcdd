/**
 * Writes the tokens that let people use the web page. The client that makes a token sends only its
 * digest, so that neither the API nor the Raft log ever has a token that works.
 */

import { refuseMissing } from "../../shared/domain/api/refusals.ts";
import { MAX_UI_TOKEN_MS, UI_ROLES, type UiToken } from "../../shared/domain/objects.ts";
import type { UiTokenSpec } from "../../shared/features/access/ui-tokens.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { choice, conform, integer, object, refuse, string } from "../../shared/util/document.ts";
import { onlyCluster } from "../store/the-cluster.ts";
import type { WriteTx } from "../store/types.ts";

export const MAX_TOKENS = 1000;

export function parseUiToken(document: unknown): UiTokenSpec {
  const fields = object({
    Name: string,
    Role: choice(...UI_ROLES),
    LifetimeSeconds: integer(1, MAX_UI_TOKEN_MS / 1000),
    Digest: string,
  });
  const {
    Name = "",
    Role = refuse("Role", `expected one of ${UI_ROLES.join(", ")}`),
    LifetimeSeconds = refuse("LifetimeSeconds", "expected a value"),
    Digest = "",
  } = conform(document, fields, "");
  if (!/^[\w.@-]{1,64}$/.test(Name)) {
    refuse(
      "Name",
      `${JSON.stringify(Name.slice(0, 80))}: expected 1 to 64 letters, digits or .@_-`,
    );
  }
  if (!/^[0-9a-f]{64}$/.test(Digest)) {
    refuse("Digest", "expected the token's SHA-256 in 64 lower-case hexadecimal digits");
  }
  return { Name, Role, LifetimeSeconds, Digest };
}

export function createUiToken(tx: WriteTx, id: string, spec: UiTokenSpec, now: Instant): void {
  const cluster = onlyCluster(tx);
  const uiTokens = (cluster.uiTokens ?? []).filter(({ expiresMs }) => expiresMs > now);
  if (uiTokens.some(({ name }) => name === spec.Name)) {
    const reason = { kind: "exists", object: "token", name: spec.Name } as const;
    refuse("", `token ${spec.Name} already exists`, "ALREADY_EXISTS", reason);
  }
  if (tx.by("access", "name", spec.Name.toLowerCase()).length > 0) {
    refuse("", `the login ${spec.Name} exists already`, "ALREADY_EXISTS");
  }
  if (uiTokens.length >= MAX_TOKENS) {
    refuse("", `expected at most ${MAX_TOKENS} tokens: remove some`, "FAILED_PRECONDITION");
  }
  const token: UiToken = {
    id,
    name: spec.Name,
    role: spec.Role,
    digest: spec.Digest,
    createdMs: now,
    expiresMs: now + spec.LifetimeSeconds * 1000,
  };
  tx.update("cluster", { ...cluster, uiTokens: [...uiTokens, token] });
}

export function removeUiToken(tx: WriteTx, id: string): void {
  const cluster = onlyCluster(tx);
  const uiTokens = (cluster.uiTokens ?? []).filter((token) => token.id !== id);
  if (uiTokens.length === (cluster.uiTokens ?? []).length) {
    refuseMissing("token", id);
  }
  tx.update("cluster", { ...cluster, uiTokens });
}
