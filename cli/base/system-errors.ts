/** Words the errors of files, ports and connections, without Node's codes. */

import type { PeerCertificate } from "node:tls";
import { getSystemErrorMap } from "node:util";
import { FileTooLarge } from "../../shared/node/input-file.ts";
import { messageOf } from "../../shared/util/errors.ts";

const OTHER_HOST = "Name another with -H or SKEP_HOST.";
/** For each way in which a command finds no cluster before any setup. */
export const NO_CLUSTER_YET = "If you have no cluster yet, `skep setup USER@HOST` makes one";

/** By the error's code. */
const CONNECTION_FAILURES: readonly (readonly [RegExp, text: string])[] = [
  [/^(?:EACCES|EPERM)$/, "you may not use its socket. Use sudo, or join the socket's group."],
  [/^(?:ENOTFOUND|EAI_AGAIN)$/, `the host's name is unknown. ${OTHER_HOST}`],
  [
    /^(?:ECONNRESET|EPIPE|HPE_)/,
    "it closed the connection. Is skepd restarting, or does the port need --tlsverify?",
  ],
  [/ALERT/, "it refuses this client's certificate. Check --tlscert and --tlskey."],
  [/^(?:EPROTO|ERR_SSL_)/, "TLS failed. Does the port speak TLS, and know this client's CA?"],
  [/ALTNAME/, "its certificate is for another name. Give -H a name that the certificate has."],
  [/CERT_HAS_EXPIRED/, "its certificate has expired. Renew the file of skepd's --tlscert."],
  [/SELF_SIGNED|UNABLE_TO/, "an unknown CA signed its certificate. Name the CA with --tlscacert."],
];

/** Like "no such file or directory". Any other error keeps its message. */
export function reasonOf(error: unknown): string {
  const { code, errno = 0 }: Partial<NodeJS.ErrnoException> = error instanceof Error ? error : {};
  if (error instanceof FileTooLarge) return FileTooLarge.WHY;
  if (code === "EISDIR") return "it is a folder, not a file";
  return getSystemErrorMap().get(errno)?.[1] ?? messageOf(error);
}

function knownFailure({ code = "" }: NodeJS.ErrnoException): string | undefined {
  return CONNECTION_FAILURES.find(([codes]) => codes.test(code))?.[1];
}

function lacksSocket({ code }: NodeJS.ErrnoException): boolean {
  return code === "ENOENT" || code === "ENOTDIR";
}

/** Returns undefined unless the error may mean that no server runs at the address. */
export function whyAbsent(error: NodeJS.ErrnoException): string | undefined {
  if (lacksSocket(error)) return "there is no such socket";
  if (error.code === "ECONNREFUSED") return "nothing listens there";
  return knownFailure(error) ? undefined : reasonOf(error).replace(/\.$/, "");
}

/** @param address as the user wrote it */
export function connectionFailure(
  address: string,
  error: NodeJS.ErrnoException,
  otherwise: string = OTHER_HOST,
): string {
  const setup = lacksSocket(error) ? ` ${NO_CLUSTER_YET}.` : "";
  const text = knownFailure(error) ?? `${whyAbsent(error)}. Is it running? ${otherwise}${setup}`;
  return `cannot reach skepd at ${address}: ${text}${certifiedNames(error)}`;
}

/** Node adds the certificate to the error about a name that does not match. */
function certifiedNames(error: Error): string {
  const names = (error as { cert?: PeerCertificate }).cert?.subjectaltname;
  return names ? ` It has ${names.replace(/\b(?:DNS|IP Address):/g, "")}.` : "";
}
