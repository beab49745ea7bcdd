/** Names, shows and forgets the ACME account. None of this contacts the CA; the duty does. */

import type { AcmeAccount } from "../../../../../shared/domain/objects.ts";
import type {
  AcmeSettings,
  AcmeStatus,
} from "../../../../../shared/features/sites/certificate-report.ts";
import type { Instant } from "../../../../../shared/util/clock.ts";
import {
  boolean,
  conform,
  object,
  onlyKnown,
  refuse,
  show,
  string,
} from "../../../../../shared/util/document.ts";
import type { ClusterAction } from "../../../../api/action.ts";
import { timestamp } from "../../../../api/json.ts";
import type { ReadTx } from "../../../../store/types.ts";
import { parseRoots } from "../pem-bundle.ts";
import { accountOf, changeCluster } from "../records.ts";
import { wantedOf } from "../wanted.ts";
import { isHttpsUrl } from "./replies.ts";
import { failureOf } from "./schedule.ts";

const SETTINGS = object({
  Directory: string,
  Email: string,
  CA: string,
  BindingKeyID: string,
  BindingKey: string,
  SelfCheck: boolean,
});

/** It must fit into a `mailto:` URL without escapes. */
const EMAIL = /^[\w.+'=~-]{1,64}@(?=.{1,253}$)[a-z0-9-]+(?:\.[a-z0-9-]+)+$/i;

export const nameAccount: ClusterAction = (document) => {
  const settings = parseSettings(document);
  return (tx, now) => {
    const acme = namedAccount(accountOf(tx), settings, now);
    const warnings = acme.directory === accountOf(tx)?.directory ? [] : replacedWarnings(tx, acme);
    changeCluster(tx, (cluster) => ({ ...cluster, acme }));
    return warnings;
  };
};

export const forgetAccount: ClusterAction = () => (tx) => {
  if (accountOf(tx) === undefined) return [];
  changeCluster(tx, ({ acme, ...cluster }) => cluster);
  const count = acmeSources(tx).length;
  return count === 0 ? [] : [`nothing renews the ${certificates(count)} in use any more`];
};

function parseSettings(document: unknown): AcmeSettings {
  const { CA, ...settings } = onlyKnown(conform(document, SETTINGS, ""), SETTINGS.fields);
  const { Directory, Email, BindingKeyID, BindingKey } = settings;
  if (Directory !== undefined && /^[^/]*\/\/[^/]*@/.test(Directory)) {
    refuse("Directory", "expected a URL without a user's name or a password");
  }
  if (Directory !== undefined && !isHttpsUrl(Directory)) {
    refuse("Directory", `${show(Directory)}: expected the https:// URL of an ACME directory`);
  }
  if (Email !== undefined && !EMAIL.test(Email)) {
    refuse("Email", `${show(Email)}: expected one address, like ops@example.com`);
  }
  if ((BindingKeyID === undefined) !== (BindingKey === undefined)) {
    refuse("BindingKey", "expected both the id and the key of an external account binding");
  }
  if (BindingKeyID !== undefined && !/^[!-~]{1,256}$/.test(BindingKeyID)) {
    refuse("BindingKeyID", `${show(BindingKeyID)}: expected the id that the CA has given you`);
  }
  if (BindingKey !== undefined && !/^[\w+/-]{16,1024}={0,2}$/.test(BindingKey)) {
    refuse("BindingKey", "expected the key that the CA has given you, in base64url");
  }
  return CA === undefined ? settings : { ...settings, CA: parseRoots(CA, "directory") };
}

/**
 * One key serves at every directory, so the way back to a CA finds its account again. The roots and
 * the binding belong to one directory.
 */
function namedAccount(
  stored: AcmeAccount | undefined,
  { Directory, Email, CA, BindingKeyID, BindingKey, SelfCheck }: AcmeSettings,
  now: Instant,
): AcmeAccount {
  const email = Email ?? stored?.email ?? refuse("Email", "expected an address for the account");
  const directory =
    Directory ?? stored?.directory ?? refuse("Directory", "expected the URL of the CA's directory");
  const isSameCa = stored?.directory === directory;
  const { url, ...kept }: Partial<AcmeAccount> = isSameCa ? stored : {};
  const binding = BindingKeyID && BindingKey && { keyId: BindingKeyID, hmacKey: BindingKey };
  const isRegistered = email === stored?.email && CA === undefined && !binding;
  return {
    ...kept,
    directory,
    email,
    skipsSelfCheck: SelfCheck === undefined ? (stored?.skipsSelfCheck ?? false) : !SelfCheck,
    // The time tells one naming from the next, even within a millisecond.
    namedMs: now === stored?.namedMs ? now + 1 : now,
    ...(stored?.keyPem !== undefined && { keyPem: stored.keyPem }),
    ...(CA !== undefined && { caPem: CA }),
    ...(binding && { binding }),
    ...(isRegistered && url !== undefined && { url }),
  };
}

/** Returns the directory of each ACME certificate that is in use. */
function acmeSources(tx: ReadTx): readonly string[] {
  return [...wantedOf(tx)].flatMap(([host, { source }]) =>
    source === "acme" ? (tx.get("hostCertificate", host)?.issued?.source ?? []) : [],
  );
}

function replacedWarnings(tx: ReadTx, { directory }: AcmeAccount): readonly string[] {
  const count = acmeSources(tx).filter((source) => source !== directory).length;
  return count === 0 ? [] : [`this CA will replace the ${certificates(count)} of another CA`];
}

const certificates = (count: number): string =>
  count === 1 ? "certificate" : `${count} certificates`;

export function accountStatus(account: AcmeAccount | undefined, now: Instant): AcmeStatus {
  if (account === undefined) return { State: "off" };
  const { url, termsUrl, binding } = account;
  const last = failureOf(account, account, now);
  const failure = last && (url === undefined || last.nextMs > now) ? last : undefined;
  return {
    State: url !== undefined ? "registered" : failure === undefined ? "registering" : "failed",
    Directory: account.directory,
    Email: account.email,
    PrivateCA: account.caPem !== undefined,
    SelfCheck: !account.skipsSelfCheck,
    ...(url !== undefined && { AccountURL: url }),
    ...(termsUrl !== undefined && { TermsOfService: termsUrl }),
    ...(binding && { BindingKeyID: binding.keyId }),
    ...(failure && {
      Problem: failure.message,
      NextTry: timestamp(failure.nextMs),
    }),
  };
}
