/** The routes of `skep http acme` and `skep http ca`, and the leader's action for the local CA. */

import { jsonBytes } from "../../../../shared/domain/api/json-bytes.ts";
import type { LocalCa } from "../../../../shared/domain/objects.ts";
import type { LocalCaReport } from "../../../../shared/features/sites/certificate-report.ts";
import { LOCAL_DOMAINS } from "../../../../shared/features/sites/host-name.ts";
import { conform, int64, object, refuse, string } from "../../../../shared/util/document.ts";
import type { AnsweringAction } from "../../../api/action.ts";
import { acting, askLeader } from "../../../api/ask-leader.ts";
import { timestamp } from "../../../api/json.ts";
import { type HandlerOf, json, type Route, read } from "../../../api/route.ts";
import { accountStatus } from "./acme/account.ts";
import { newLocalCa } from "./keys-driver.ts";
import { ensureLocalCa, usableCaOf } from "./local-rules.ts";
import { readBundle } from "./pem-bundle.ts";
import { accountOf } from "./records.ts";

const showAccount: HandlerOf<"GET /skep/v1/http/acme"> = ({ signal, now }, ports) =>
  read(ports, signal, (tx) => json(accountStatus(accountOf(tx), now)));

/** An action can't wait for a signature, so the manager that is asked makes the CA for the leader. */
const ensureCa: HandlerOf<"POST /skep/v1/http/ca"> = async ({ signal, now }, ports) => {
  const stored = await read(ports, signal, (tx) => usableCaOf(tx, now));
  if (stored !== undefined) return json(caReport(stored));
  const asked = { action: "ensure-local-ca", argumentsJson: jsonBytes(await newLocalCa(now)) };
  return json(await askLeader(ports, asked, signal));
};

const LOCAL_CA = object({ name: string, certPem: string, keyPem: string, notAfterMs: int64 });

export const adoptLocalCa: AnsweringAction<LocalCaReport> = (document) => {
  const { name = "", certPem = "", keyPem = "", notAfterMs = 0 } = conform(document, LOCAL_CA, "");
  const bundle = readBundle(certPem + keyPem);
  if ("problem" in bundle) refuse("certPem", `the local CA ${bundle.problem}`);
  return (tx, now) => {
    return { answer: caReport(ensureLocalCa(tx, { name, certPem, keyPem, notAfterMs }, now)) };
  };
};

function caReport({ certPem, notAfterMs }: LocalCa): LocalCaReport {
  return { Certificate: certPem, Domains: LOCAL_DOMAINS, NotAfter: timestamp(notAfterMs) };
}

export const CERTIFICATE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/http/acme",
    access: "admin",
    handler: showAccount,
    about: "Shows the ACME account (`skep http acme`).",
  },
  {
    method: "POST",
    path: "/skep/v1/http/acme",
    access: "admin",
    handler: acting("name-acme-account"),
    about: "Names or changes the ACME account, and retries failed orders (`skep http acme`).",
  },
  {
    method: "DELETE",
    path: "/skep/v1/http/acme",
    access: "admin",
    handler: acting("forget-acme-account"),
    about: "Forgets the ACME account (`skep http acme --off`).",
  },
  {
    method: "POST",
    path: "/skep/v1/http/ca",
    access: "admin",
    handler: ensureCa,
    about:
      "Shows the root certificate of local names, and makes it if there is none (`skep http ca`).",
  },
];
