/** Reads the files that skepd's options name, and checks them before skepd changes anything. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { FileTooLarge, readInputFile } from "../../shared/node/input-file.ts";
import { BRIEF, runProgramSync } from "../../shared/node/programs/run.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { OPTIONS, type SkepdConfig } from "./config-schema.ts";
import { ConfigRefusal, refusal } from "./config-values.ts";
import { pemOf } from "./saved-pem.ts";

type TextKey = {
  [K in keyof SkepdConfig]: SkepdConfig[K] extends string ? K : never;
}[keyof SkepdConfig];

/** Returns undefined if there is no such file. */
export function readConfigFile(path: string): Uint8Array | undefined {
  try {
    return readInputFile(path);
  } catch (error) {
    if (error instanceof FileTooLarge) throw new Error(FileTooLarge.WHY);
    const { code } = error as NodeJS.ErrnoException;
    // A skepd without root may be unable to look into /etc/skep. That counts as a missing file.
    const isHidden = code === "EACCES" && !existsSync(path);
    if (code === "ENOENT" || isHidden) return undefined;
    throw error;
  }
}

/** @returns the refusal of the first option that this machine can't follow */
export function checkOnMachine(config: SkepdConfig): string | undefined {
  const listensOn = (scheme: string): boolean => config.hosts.some((one) => one.startsWith(scheme));
  const check = <T>(key: TextKey, expected: string, attempt: (value: string) => T): T => {
    try {
      return attempt(config[key]);
    } catch (error) {
      throw refusal(OPTIONS[key].name, config[key], `${expected} (${messageOf(error)})`);
    }
  };
  const certificateIn = (key: TextKey): X509Certificate =>
    check(key, "a certificate in PEM format", (path) => new X509Certificate(readPem(path)));
  const checkPair = (certificateKey: TextKey, privateKey: TextKey): void => {
    const certificate = certificateIn(certificateKey);
    const expected = `the key of ${config[certificateKey]} in PEM format, without a passphrase`;
    check(privateKey, expected, (path) => {
      const key = createPrivateKey({ key: readPem(path), passphrase: "" });
      if (!certificate.checkPrivateKey(key)) throw new Error("it is another certificate's key");
    });
  };
  try {
    for (const key of ["dataRoot", "execRoot"] as const) check(key, "a directory", refuseFile);
    if (listensOn("unix:")) check("group", "a group's name or id", () => socketGroup(config));
    if (listensOn("tcp:") && (config.tls || config.tlsVerify)) {
      checkPair("tlsCert", "tlsKey");
      if (config.tlsVerify) certificateIn("tlsCaCert");
    }
    if (config.uiAddr !== "" && config.uiTlsCert !== "") checkPair("uiTlsCert", "uiTlsKey");
    return undefined;
  } catch (error) {
    if (error instanceof ConfigRefusal) return error.message;
    throw error;
  }
}

/** Returns the group that may use skepd's sockets. */
export function socketGroup(config: SkepdConfig): number {
  return config.group === "" ? (process.getgid?.() ?? 0) : groupId(config.group);
}

function groupId(group: string): number {
  if (/^\d+$/.test(group)) return Number(group);
  const { code, stdout } = runProgramSync(["getent", "group", group], BRIEF);
  if (code === 0) return Number(stdout.split(":")[2]);
  throw new ClusterError("INVALID_ARGUMENT", `group: no group "${group}" on this machine`);
}

function readPem(path: string): string {
  return pemOf(readInputFile(path));
}

function refuseFile(path: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === false) {
    throw new Error("it is a file");
  }
}
