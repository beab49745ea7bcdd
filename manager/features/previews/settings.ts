/** The leader's actions for `skep preview enable` and `disable`. */

import type { Done } from "../../../shared/contract/common.ts";
import type { PreviewSettings } from "../../../shared/domain/objects.ts";
import {
  grantOption,
  PREVIEW_GRANT_KINDS,
  parseGrant,
  splitGrant,
} from "../../../shared/features/access/grants.ts";
import type { EnabledPreviews } from "../../../shared/features/previews/api.ts";
import { parseOpenHost } from "../../../shared/features/previews/open-hosts.ts";
import {
  type HostName,
  isLocalName,
  isWildcard,
  parseHostName,
  respellHostName,
} from "../../../shared/features/sites/host-name.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  boolean,
  conform,
  integer,
  list,
  object,
  onlyKnown,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { newMeta } from "../../store/new-meta.ts";
import {
  isConfined,
  isPreview,
  isStaying,
  previewsIn,
  requireSettings,
} from "../../store/previews.ts";
import type { ReadTx } from "../../store/types.ts";
import { changed } from "../access/logins/settings.ts";
import { ownCertificateOf } from "../sites/certificates/own-certificate.ts";
import { passwordsIn } from "../sites/rules/in-force.ts";
import { hasMembers } from "../stacks/members.ts";
import { planVolumes } from "./data.ts";
import { reportSettings } from "./report.ts";
import { planVariables } from "./variables.ts";
import { wayOutOf } from "./way-out.ts";

const DEFAULT_MAX = 10;
const DEFAULT_LIFE_MS = 7 * DAY_MS;

const CHANGE = object({
  Domain: string,
  TLSSecret: string,
  ACME: boolean,
  AuthSecret: string,
  Max: integer(1, 1_000),
  LifetimeSeconds: integer(1, (366 * DAY_MS) / 1000, "1 second to 366 days"),
  Grants: list(string),
  RemoveGrants: list(string),
  SharedVariables: list(string),
  RemoveSharedVariables: list(string),
  OpenHosts: list(string),
  RemoveOpenHosts: list(string),
});

export const enablePreviews: AnsweringAction<EnabledPreviews> = (document) => {
  const given = onlyKnown(conform(document, CHANGE, ""), CHANGE.fields);
  const {
    Grants = [],
    RemoveGrants = [],
    SharedVariables = [],
    RemoveSharedVariables = [],
  } = given;
  const [added, removed] = [Grants.map(parsePreviewGrant), RemoveGrants.map(parseGrant)];
  if (given.ACME && given.TLSSecret !== undefined) refuse("--acme", "expected no --tls beside it");
  const badName = SharedVariables.find((name) => !/^[^\s=]{1,255}$/.test(name));
  if (badName !== undefined) refuse("--share", `${show(badName)}: expected a variable's name`);
  const [opened = [], closed = []] = [given.OpenHosts, given.RemoveOpenHosts].map((hosts) =>
    hosts?.map(checkedHost),
  );
  return (tx, _now, { subject: id }) => {
    const before = tx.get("previewSettings", id);
    if (before === undefined) checkParent(tx, id);
    const domain = parseDomain(given.Domain ?? before?.domain);
    const tlsSecret = given.ACME ? undefined : (given.TLSSecret ?? before?.tlsSecret);
    const hadAcme = before?.domain === domain && before.tlsSecret === undefined;
    checkCertificate(tx, domain, tlsSecret, given.ACME === true || hadAcme);
    const openHosts = changed("OpenHosts", before?.openHosts ?? [], opened, closed, "each preview");
    const settings: PreviewSettings = {
      id,
      meta: before?.meta ?? newMeta(),
      domain,
      ...(tlsSecret !== undefined && { tlsSecret }),
      authSecret: checkedUsers(tx, given.AuthSecret ?? before?.authSecret),
      max: given.Max ?? before?.max ?? DEFAULT_MAX,
      lifeMs: (given.LifetimeSeconds ?? 0) * 1000 || (before?.lifeMs ?? DEFAULT_LIFE_MS),
      grants: changed("Grants", before?.grants ?? [], added, removed, "each preview"),
      sharedVariables: changed(
        "SharedVariables",
        before?.sharedVariables ?? [],
        SharedVariables,
        RemoveSharedVariables,
        "each preview",
      ),
      ...(openHosts.length > 0 && { openHosts }),
    };
    tx[before ? "update" : "create"]("previewSettings", settings);
    for (const stack of previewsIn(tx).filter(({ preview }) => preview.parent === id)) {
      const preview = { ...stack.preview, ...wayOutOf(tx, settings, stack.preview) };
      if (!isSame(preview, stack.preview)) tx.update("ownedStack", { ...stack, preview });
    }
    const problems = [
      ...(isConfined(wayOutOf(tx, settings)) ? [] : [planVariables(tx, settings, "", [])]),
      planVolumes(tx, id, id),
    ];
    const Warnings = problems.flatMap(({ problem }) => problem ?? []);
    return { answer: { ...reportSettings(settings), Warnings } };
  };
};

export const disablePreviews: AnsweringAction<Done> =
  () =>
  (tx, _now, { subject }) => {
    const { id } = requireSettings(tx, subject);
    const left = previewsIn(tx).find(({ preview }) => preview.parent === id && isStaying(preview));
    if (left !== undefined) {
      const remove = sh`skep preview rm ${left.id}`;
      refuse(
        "",
        `${id} still has previews. Remove each one first: ${remove}`,
        "FAILED_PRECONDITION",
      );
    }
    tx.remove("previewSettings", id);
    return { answer: {} };
  };

function checkedHost(text: string): string {
  const expected = "a host like api.example.com or *.example.com, an address, a subnet, or all";
  return parseOpenHost(text) ?? refuse("--open", `${show(text)}: expected ${expected}`);
}

function parsePreviewGrant(text: string): string {
  const grant = parseGrant(text);
  if (PREVIEW_GRANT_KINDS.includes(splitGrant(grant)[0])) return grant;
  return refuse(grantOption(grant), "no preview can have that grant");
}

function checkParent(tx: ReadTx, stack: string): void {
  if (isPreview(tx.get("ownedStack", stack)))
    refuse("", `${stack} is a preview itself: expected an ordinary stack`);
  if (!hasMembers(tx, stack))
    refuse("", `stack ${show(stack)} not found. Deploy it first`, "NOT_FOUND");
}

function parseDomain(typed: string | undefined): HostName {
  const expected = "expected a domain like preview.example.net";
  if (typed === undefined) refuse("--domain", `missing: ${expected}`);
  const domain = parseHostName(respellHostName(typed.replace(/^\*\./, "")));
  return domain && !isWildcard(domain) ? domain : refuse("--domain", `${show(typed)}: ${expected}`);
}

function checkCertificate(
  tx: ReadTx,
  domain: HostName,
  secret: string | undefined,
  acceptsAcme: boolean,
): void {
  if (secret !== undefined) {
    const { served, problem = "" } = ownCertificateOf(tx, secret, `*.${domain}` as HostName);
    if (served === undefined) refuse("--tls", problem);
  } else if (!acceptsAcme && !isLocalName(domain)) {
    const why =
      "a certificate for each preview counts against the weekly limit of the whole domain";
    const remedy = `Name one for *.${domain} with --tls secret:NAME, or accept that with --acme`;
    refuse("--tls", `missing: ${why}, which production may need. ${remedy}`);
  }
}

function checkedUsers(tx: ReadTx, secret: string | undefined): string {
  if (secret === undefined)
    refuse("--auth", "missing: expected secret:NAME, of a secret from `skep http password`");
  const passwords = passwordsIn(tx, secret);
  return "problem" in passwords ? refuse("--auth", passwords.problem) : secret;
}
