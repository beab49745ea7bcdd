/** Decides which requests may enter a site without its password. */
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import type { Label } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import {
  COOKIE_LABEL,
  EXCEPT_LABEL,
  EXCEPTION_LABELS,
  ORIGINS_LABEL,
} from "../../../../shared/features/sites/exception-labels.ts";
import type { EntryRules } from "../../../../shared/features/sites/sites-topic.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { cookiesOf, type Passwords } from "./password-file.ts";

export function exceptionLabelsOf(spec: ServiceSpec | undefined): readonly Label[] {
  return EXCEPTION_LABELS.filter((label) => ((spec && labelOf(spec, label)) ?? "off") !== "off");
}

/** Records that a client has asked a leader that knows the exceptions, so no upgrade opens a site. */
export function grantExceptions(service: Service): Service {
  const isAsked = exceptionLabelsOf(service.spec).length > 0;
  return isAsked ? { ...service, hasAuthExceptions: true } : service;
}

/** @param spec is the one whose `skep.http.auth` is in force */
export function exceptionsOf(
  tx: ReadTx,
  { id, hasAuthExceptions }: Service,
  spec: ServiceSpec,
  passwords: Passwords,
): EntryRules {
  if (!hasAuthExceptions) return {};
  const [except, origins] = [labelOf(spec, EXCEPT_LABEL), labelOf(spec, ORIGINS_LABEL)];
  const rootKey = labelOf(spec, COOKIE_LABEL) === "on" ? theCluster(tx)?.rootCa.keyPem : undefined;
  return {
    ...(except && { except }),
    ...(origins && { origins }),
    ...(rootKey ? { cookies: cookiesOf(passwords, id, rootKey) } : {}),
  };
}
