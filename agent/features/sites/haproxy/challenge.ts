/** Writes the rules that answer an ACME CA's challenge for a routed host. */
import { HOST, SETTING, setting, WILDCARD } from "./terms.ts";

const THUMBPRINT = setting(SETTING.thumbprint);
const ANSWER = `content-type text/plain hdr cache-control no-store lf-string "%[path,field(4,/)].%[${THUMBPRINT}]"`;

/** Both ports have these rules, because a CDN may redirect the CA to HTTPS. */
export const CHALLENGE: string = `acl routed ${HOST},map_str(hosts.map) -m found
  acl routed ${WILDCARD},map_str(hosts.map) -m found
  acl challenge path_reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]{1,256}$
  http-request return status 200 ${ANSWER} if { path_beg /.well-known/ } challenge routed { ${THUMBPRINT} -m found }`;
