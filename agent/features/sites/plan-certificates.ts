/** Plans the changes of HAProxy's certificates, and says which are in force. */

import {
  type CertificateReport,
  CHALLENGE_KEY,
} from "../../../shared/features/sites/certificates-topic.ts";
import {
  type Command,
  discardCertificate,
  MAX_PAYLOAD_BYTES,
  unlistCertificate,
} from "./haproxy/commands.ts";
import { type CertificateFile, readFileName, shortHash, type WantedTls } from "./wanted.ts";

/** Holds HAProxy's reason for each file that it has refused. Such a file is not offered again. */
export type Refusals = ReadonlyMap<string, string>;

/** A longer certificate can only be read from a file, which takes a reload. */
export const fitsCommand = ({ pem }: CertificateFile): boolean => pem.length <= MAX_PAYLOAD_BYTES;

export function missingFiles(
  { files }: WantedTls,
  listed: ReadonlySet<string>,
  refusals: Refusals,
): readonly CertificateFile[] {
  return files.filter(({ name }) => !listed.has(name) && !refusals.has(name));
}

/** A replaced certificate stays until its successor is in force, also if HAProxy refuses that. */
export function planRemovals(
  { files }: WantedTls,
  listed: ReadonlySet<string>,
): readonly Command[] {
  const wanted = new Set(files.map(({ name }) => name));
  const waiting = new Set(
    files.filter(({ name }) => !listed.has(name)).map(({ row }) => shortHash(row)),
  );
  return [...listed].flatMap((name) => {
    const rowHash = wanted.has(name) ? undefined : readFileName(name)?.rowHash;
    if (rowHash === undefined || waiting.has(rowHash)) return [];
    return [unlistCertificate(name), ...discardCertificate(name)];
  });
}

export interface ObservedTls {
  readonly listed: ReadonlySet<string>;
  readonly thumbprint: string | undefined;
}

/** @param problem says why the edge serves nothing, or is empty */
export function certificateReports(
  { files, thumbprint }: WantedTls,
  observed: ObservedTls,
  refusals: Refusals,
  problem: string,
): ReadonlyMap<string, CertificateReport> {
  const reports = new Map<string, CertificateReport>();
  const report = (key: string, inForce: string, error: string): unknown =>
    reports.set(key, error === "" ? { inForce } : { inForce, error });
  const listed = [...observed.listed].flatMap((name) => readFileName(name) ?? []);
  const listedByRow = Map.groupBy(listed, ({ rowHash }) => rowHash);
  for (const [row, own] of Map.groupBy(files, (file) => file.row)) {
    const { rowHash = "", digest = "" } = readFileName(own[0]?.name ?? "") ?? {};
    const missing = own.find(({ name }) => !observed.listed.has(name));
    const earlier = listedByRow.get(rowHash)?.find((one) => one.digest !== digest);
    if (missing === undefined) report(row, digest, "");
    else report(row, earlier?.digest ?? "", refusals.get(missing.name) ?? problem);
  }
  if (thumbprint !== undefined) {
    report(CHALLENGE_KEY, observed.thumbprint ?? "", observed.thumbprint ? "" : problem);
  }
  return reports;
}
