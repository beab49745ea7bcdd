/** A login in a file, as `docker context export` writes it and `docker context import` reads it. */
import { packTar, unpackTar } from "modern-tar";
import { messageOf } from "../../../shared/util/errors.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { contextMeta, type TlsFiles } from "../../connection/docker-context.ts";
import { hostOf, parseAddress } from "./address.ts";

export interface LoginContext {
  readonly name: string;
  /** Like `tcp://HOST:PORT`. */
  readonly host: string;
  readonly tls: TlsFiles;
  /** The addresses of all managers, so that the login works when the one at `host` is gone. */
  readonly managers?: readonly string[] | undefined;
}

const META = "meta.json";
const TLS_FOLDER = "tls/docker/";

/** Returns a name that docker accepts for a context. */
export function contextNameOf(login: string): string {
  return `skep-${login.replaceAll("@", "-")}`;
}

export function packLogin({ name, host, tls, managers }: LoginContext): Promise<Uint8Array> {
  const files = [
    [META, contextMeta(name, host, { SkepManagers: managers?.join(" ") })],
    ...Object.entries(tls).map(([file, text]) => [TLS_FOLDER + file, text]),
  ];
  return packTar(
    files.map(([name = "", text = ""]) => {
      const body = Buffer.from(text);
      return { header: { name, size: body.length, mode: 0o600 }, body };
    }),
  );
}

export async function unpackLogin(bytes: Uint8Array, path: string): Promise<LoginContext> {
  try {
    const entries = await unpackTar(bytes);
    const text = (name: string): string => {
      const { data } = entries.find(({ header }) => header.name === name) ?? {};
      if (data === undefined) throw new Error(`it has no ${name}`);
      return Buffer.from(data).toString();
    };
    const { Name, Endpoints, Metadata } = JSON.parse(text(META));
    const tls = {
      "ca.pem": text(`${TLS_FOLDER}ca.pem`),
      "cert.pem": text(`${TLS_FOLDER}cert.pem`),
      "key.pem": text(`${TLS_FOLDER}key.pem`),
    };
    const host = hostOf(parseAddress(Endpoints.docker.Host, "Host"));
    const managers = String(Metadata?.SkepManagers ?? "").match(/\S+/g) ?? undefined;
    return { name: String(Name), host, tls, managers };
  } catch (error) {
    const expected = "expected the unchanged file of `skep access create`";
    throw new CliError(EXIT.usage, `${path} is no login (${messageOf(error)}): ${expected}`);
  }
}
