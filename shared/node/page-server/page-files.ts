/** Serves the web page's files. Each is compressed once, at its first request. */

import { createHash } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, join } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import { noRoute } from "../../domain/api/refusals.ts";
import { ClusterError } from "../../util/errors.ts";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".map": "application/json",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".ico": "image/x-icon",
  ".woff2": "font/woff2",
  ".txt": "text/plain; charset=utf-8",
};
const ALREADY_SMALL: ReadonlySet<string> = new Set([".png", ".ico", ".woff2"]);
/** esbuild puts a hash of the content into the names of chunks. */
const HASHED_NAME = /-[A-Z0-9]{8}\.\w+$/;

/** The default takes seconds for a terminal, in threads that a manager's Raft needs for its disk. */
const QUICK = { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } };

const ENCODINGS = {
  br: (bytes: Buffer) => promisify(brotliCompress)(bytes, QUICK),
  gzip: promisify(gzip),
} as const;
type Encoding = keyof typeof ENCODINGS;

interface PageFile {
  readonly bytes: Buffer;
  readonly etag: string;
  readonly encoded: Map<Encoding, Promise<Buffer>>;
}

export class PageFiles {
  readonly #folder: string;
  #names: ReadonlySet<string> | undefined;
  /** Holds no promises, because a rejected promise would fail for ever. */
  readonly #files = new Map<string, PageFile>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @param path below `/skep/v1/page/` */
  async send(path: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const name = path === "" ? "index.html" : path;
    const file = await this.#file(name);
    const headers = {
      "Content-Type": TYPES[extname(name)] ?? "application/octet-stream",
      "Cache-Control": HASHED_NAME.test(name) ? "max-age=31536000, immutable" : "no-cache",
      ETag: file.etag,
      Vary: "Accept-Encoding",
      "X-Content-Type-Options": "nosniff",
    };
    if (request.headers["if-none-match"]?.includes(file.etag) === true) {
      response.writeHead(304, headers).end();
      return;
    }
    const encoding = ALREADY_SMALL.has(extname(name)) ? undefined : chosenEncoding(request);
    const bytes = await encodedAs(file, encoding);
    response.writeHead(200, {
      ...headers,
      "Content-Length": bytes.length,
      ...(encoding !== undefined && { "Content-Encoding": encoding }),
    });
    response.end(request.method === "HEAD" ? undefined : bytes);
  }

  async #file(name: string): Promise<PageFile> {
    this.#names ??= await listFiles(this.#folder);
    if (!this.#names.has(name)) throw noRoute();
    const known = this.#files.get(name);
    if (known !== undefined) return known;
    const file = await readPageFile(join(this.#folder, name));
    this.#files.set(name, file);
    return file;
  }
}

async function listFiles(folder: string): Promise<ReadonlySet<string>> {
  try {
    const entries = await readdir(folder, { withFileTypes: true });
    return new Set(entries.filter((entry) => entry.isFile()).map(({ name }) => name));
  } catch (error) {
    throw new ClusterError("NOT_FOUND", "this build has no web page", { cause: error });
  }
}

async function readPageFile(path: string): Promise<PageFile> {
  const bytes = await readFile(path);
  const hash = createHash("sha256").update(bytes).digest("base64url").slice(0, 22);
  return { bytes, etag: `"${hash}"`, encoded: new Map() };
}

function chosenEncoding({ headers }: IncomingMessage): Encoding | undefined {
  const accepted = String(headers["accept-encoding"] ?? "")
    .split(",")
    .filter((part) => !/;\s*q=0(?:\.0*)?\s*$/.test(part))
    .map((part) => part.split(";")[0]?.trim());
  return (["br", "gzip"] as const).find((one) => accepted.includes(one));
}

async function encodedAs(file: PageFile, encoding: Encoding | undefined): Promise<Buffer> {
  if (encoding === undefined) return file.bytes;
  return file.encoded.getOrInsertComputed(encoding, () => ENCODINGS[encoding](file.bytes));
}
