/** The leader's actions for `skep access create`, `trust`, `update`, `grant`, `confirm` and `rm`. */

import type { Done } from "../../../../shared/contract/common.ts";
import type { Access, UiToken } from "../../../../shared/domain/objects.ts";
import { type StackGrantsReport, waitsText } from "../../../../shared/features/access/api.ts";
import { digestOfDer } from "../../../../shared/node/fingerprint.ts";
import { requestedKey } from "../../../../shared/node/pki.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse, show } from "../../../../shared/util/document.ts";
import type { AnsweringAction, ClusterAction } from "../../../api/action.ts";
import { removeUiToken } from "../../../control/ui-token-writes.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { refusePreview } from "../../../store/previews.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { parseTrust } from "../oidc/trust.ts";
import { claimStacks } from "../writes/owned-stacks.ts";
import { beginTeams, type WithCa } from "./ca.ts";
import { loginCalled, refuseUnknown } from "./report.ts";
import { changed, changedRights, parseCreate, parseGrantChange, parseUpdate } from "./settings.ts";

export const MAX_LOGINS = 1_000;

export interface Written {
  readonly id: string;
  readonly warnings: readonly string[];
}

export const createLogin: AnsweringAction<Written> = (document) => {
  const { given, ca } = document as WithCa;
  const {
    Name: name = "",
    CSR,
    TokenDigest,
    Trust,
    LifetimeSeconds,
    ...asked
  } = parseCreate(given);
  const role = asked.Role ?? refuse("Role", "expected read, deploy or admin");
  const rights = changedRights({ role, stacks: [], grants: [] }, asked);
  if (hasNothing(rights)) {
    const all = role === "read" ? ", or * for all" : "";
    refuse("Stacks", `expected at least one stack for the role ${role}${all}`);
  }
  const lifeMs = (LifetimeSeconds ?? refuse("LifetimeSeconds", "expected a value")) * 1000;
  const proof = {
    ...keyOf(CSR),
    ...(TokenDigest !== undefined && { tokenDigest: TokenDigest }),
    ...(Trust !== undefined && { trust: parseTrust(Trust) }),
  };
  return (tx, now, { newId }) => {
    beginTeams(tx, ca);
    freeName(tx, name, now);
    if (tx.count("access") >= MAX_LOGINS) {
      refuse("", `expected at most ${MAX_LOGINS} logins: remove some`, "FAILED_PRECONDITION");
    }
    const id = newId();
    tx.create("access", {
      id,
      meta: newMeta(),
      name,
      ...rights,
      ...proof,
      expiresMs: now + lifeMs,
    });
    const warnings = claimStacks(tx, rights.stacks, newId);
    return { answer: { id, warnings } };
  };
};

function hasNothing({ role, stacks, grants }: Pick<Access, "role" | "stacks" | "grants">): boolean {
  return (
    role !== "admin" && stacks.length === 0 && !grants.some((one) => one.startsWith("previews="))
  );
}

/** An expired login gives way to a new one, which has another id. */
function freeName(tx: WriteTx, name: string, now: Instant): void {
  const old = loginCalled(tx, name);
  const isTaken = [old, tokenCalled(tx, name)].some((one) => one && one.expiresMs > now);
  if (isTaken) {
    const [update, remove] = [
      `\`${sh`skep access update ${name}`}\``,
      `\`${sh`skep access rm ${name}`}\``,
    ];
    const next = `${update} changes it, and ${remove} removes it`;
    refuse("", `the login ${name} exists already. ${next}`, "ALREADY_EXISTS");
  }
  if (old !== undefined) tx.remove("access", old.id);
}

export const updateLogin: AnsweringAction<Written> = (document) => {
  const given = parseUpdate(document);
  const key = keyOf(given.CSR);
  return (tx, now, { subject, newId }) => {
    const before = loginCalled(tx, subject) ?? refuseUpdate(tx, subject);
    if (given.CSR !== undefined && before.keyDigest === undefined) {
      refuse("CSR", `${before.name} logs in with a token, expected a login with a certificate`);
    }
    const { LifetimeSeconds: seconds } = given;
    const expiresMs = seconds === undefined ? before.expiresMs : now + seconds * 1000;
    const rights = changedRights(before, given);
    tx.update("access", { ...before, ...rights, ...key, expiresMs });
    const warnings = [...claimStacks(tx, rights.stacks, newId)];
    if (before.waits) warnings.push(waitsText(before.name));
    if (expiresMs <= now) warnings.push(`${before.name} has expired. --expires renews it`);
    if (hasNothing(rights)) {
      warnings.push(`${before.name} has no stack. --stack adds one`);
    }
    return { answer: { id: before.id, warnings } };
  };
};

function refuseUpdate(tx: ReadTx, input: string): never {
  const { name, role } = tokenCalled(tx, input) ?? refuseUnknown(input);
  const next = "Remove it, and create one with the role read, deploy or admin";
  return refuse("", `the token ${name} has the page's role ${role}, and can't change. ${next}`);
}

export const changeStackGrants: AnsweringAction<StackGrantsReport> = (document) => {
  const [added, removed] = parseGrantChange(document);
  return (tx, _now, { subject }) => {
    refusePreview(tx, subject);
    const next = "Give it to a login with --stack, and hand it over if it exists";
    const { grants: before = [], ...stack } =
      tx.get("ownedStack", subject) ??
      refuse("", `no team has the stack ${show(subject)}. ${next}`, "NOT_FOUND");
    const grants = changed("Grants", before, added, removed, "the stack");
    if (added.length + removed.length > 0)
      tx.update("ownedStack", { ...stack, ...(grants.length > 0 && { grants }) });
    return { answer: { Stack: subject, Grants: grants } };
  };
};

export const confirmLogins: ClusterAction = () => (tx) => {
  for (const { waits, ...login } of [...tx.all("access")]) if (waits) tx.update("access", login);
  const cluster = onlyCluster(tx);
  const uiTokens = (cluster.uiTokens ?? []).map(({ waits: _, ...token }) => token);
  if (cluster.uiTokens?.some(({ waits }) => waits)) tx.update("cluster", { ...cluster, uiTokens });
  return [];
};

export const removeLogin: AnsweringAction<Done> =
  () =>
  (tx, _now, { subject }) => {
    const login = loginCalled(tx, subject);
    if (login !== undefined) tx.remove("access", login.id);
    else removeUiToken(tx, (tokenCalled(tx, subject) ?? refuseUnknown(subject)).id);
    return { answer: {} };
  };

function tokenCalled(tx: ReadTx, input: string): UiToken | undefined {
  return onlyCluster(tx).uiTokens?.find(({ id, name }) => id === input || name === input);
}

function keyOf(csrPem: string | undefined): { readonly keyDigest?: string } {
  return csrPem === undefined ? {} : { keyDigest: digestOfDer(requestedKey(csrPem)) };
}
