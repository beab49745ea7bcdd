/** Loads acme-client, which takes several megabytes. Only a leader with an ACME account needs it. */
import { createRequire } from "node:module";
import type * as AcmeClient from "acme-client";
import { IS_BUILT, packageFile } from "../../../../../shared/node/package-file.ts";

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly data: unknown;
}

/**
 * The library's layer that signs requests and renews nonces. Its public calls hide the status and
 * Retry-After of an error, and know no ARI. package.json pins the version that has these members.
 */
export interface Signer {
  maxBadNonceRetries: number;
  /** Sends every request of the other members. The options are those of axios. */
  request(url: string, method: string, options?: object): Promise<Reply>;
  getDirectory(): Promise<unknown>;
  getNonce(): Promise<string>;
  /** A payload of null reads the resource. Without `kid`, the request carries the public key. */
  signedRequest(
    url: string,
    payload: object | null,
    options: {
      readonly kid?: string | undefined;
      readonly includeExternalAccountBinding?: boolean;
    },
  ): Promise<Reply>;
}

export function newSigner(options: AcmeClient.ClientOptions): Signer {
  // An import would put the library into the manager's bundle. build.mjs gives it one of its own.
  const path = IS_BUILT ? packageFile("dist/libraries/acme-client.js") : "acme-client";
  const { Client, axios }: typeof AcmeClient = createRequire(packageFile("package.json"))(path);
  // These two hold the library's retries, which would sleep for any Retry-After. Its setting for no
  // retries is no way out: each error of the network then becomes a TypeError.
  axios.interceptors.request.clear();
  axios.interceptors.response.clear();
  return (new Client(options) as unknown as { readonly http: Signer }).http;
}
