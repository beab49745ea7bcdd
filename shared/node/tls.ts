/** Credentials for gRPC channels. */
import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { credentials, experimental } from "@grpc/grpc-js";
import { ANONYMOUS, type Caller, callerFromSubject } from "../domain/api/caller.ts";
import { TlsKeys } from "./tls-keys.ts";

export type { KeyPair } from "./tls-keys.ts";

/** Channels follow the changes of the keys. */
export class TlsIdentity extends TlsKeys implements experimental.CertificateProvider {
  get self(): Caller {
    return this.pair === undefined ? ANONYMOUS : callerOfPem(this.pair.certPem);
  }

  channelCredentials(): ChannelCredentials {
    return experimental.createCertificateProviderChannelCredentials(this, this);
  }
}

/** For a machine without a certificate. */
export function anonymousCredentials(rootPem: string): ChannelCredentials {
  return credentials.createSsl(Buffer.from(rootPem));
}

/** Verifies nothing. Only for fetching the root certificate, which the join token then verifies. */
export function unverifiedCredentials(): ChannelCredentials {
  // Without any roots: reading the default ones takes as long as the rest of a join.
  return credentials.createFromSecureContext(createSecureContext({ ca: [] }), {
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
}

export function callerOfPem(certPem: string): Caller {
  const { subject } = new X509Certificate(certPem).toLegacyObject();
  return callerFromSubject(subject);
}
