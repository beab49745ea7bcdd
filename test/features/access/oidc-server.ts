/** An OIDC issuer for tests, which also answers a job's request for its token as GitHub does. */
import { once } from "node:events";
import { createServer } from "node:https";
import { exportJWK, generateKeyPair, SignJWT } from "jose";
import { createServerCertificate } from "../../../shared/node/pki.ts";

/** Of a push to the main branch. */
export const GITHUB_CLAIMS = {
  sub: "repo:acme/shop:ref:refs/heads/main",
  repository: "acme/shop",
  repository_id: "1234",
  repository_owner: "acme",
  ref: "refs/heads/main",
  ref_type: "branch",
  event_name: "push",
};

export const GITLAB_CLAIMS = {
  sub: "project_path:acme/shop:ref_type:branch:ref:main",
  project_path: "acme/shop",
  project_id: "20",
  ref: "main",
  ref_type: "branch",
  ref_path: "refs/heads/main",
  ref_protected: "true",
  pipeline_source: "push",
};

const REQUEST_TOKEN = "the job's own secret";

/** @param host loopback, or this machine's address on the hosts' bridge */
export async function startOidcServer(host = "127.0.0.1") {
  const { certPem, keyPem } = await createServerCertificate([host], Date.now());
  let keys = 0;
  const newKey = async () => {
    const { privateKey, publicKey } = await generateKeyPair("RS256");
    return { privateKey, jwk: { ...(await exportJWK(publicKey)), kid: `key-${++keys}` } };
  };
  let key = await newKey();
  const requests = [];
  const server = createServer({ cert: certPem, key: keyPem }, async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, url);
    requests.push(pathname);
    const answer = await answerTo(pathname, searchParams, request.headers.authorization);
    response.writeHead(answer ? 200 : 404, { "content-type": "application/json" });
    response.end(JSON.stringify(answer ?? {}));
  });
  await once(server.listen(0, host), "listening");
  const url = `https://${host}:${server.address().port}`;

  async function answerTo(path, query, authorization) {
    if (path === "/.well-known/openid-configuration")
      return { issuer: url, jwks_uri: `${url}/keys` };
    if (path === "/keys") return { keys: [key.jwk] };
    if (path !== "/token" || authorization !== `Bearer ${REQUEST_TOKEN}`) return undefined;
    return { value: await sign({ ...GITHUB_CLAIMS, aud: query.get("audience") }) };
  }

  /** The claims may replace `iss` and `exp`. They need an `aud`: the cluster's fingerprint. */
  function sign(claims) {
    const now = Math.floor(Date.now() / 1000);
    return new SignJWT({ iss: url, iat: now, nbf: now - 5, exp: now + 300, ...claims })
      .setProtectedHeader({ alg: "RS256", kid: key.jwk.kid })
      .sign(key.privateKey);
  }

  return {
    /** For `--issuer`. */
    url,
    /** For the file of `--ca`, and of a job's NODE_EXTRA_CA_CERTS. */
    caPem: certPem,
    /** The paths that clients have asked for. */
    requests,
    /** With these variables, `skep login` gets a token with GITHUB_CLAIMS. */
    githubEnvironment: {
      ACTIONS_ID_TOKEN_REQUEST_URL: `${url}/token?api-version=2.0`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: REQUEST_TOKEN,
    },
    sign,
    publicKey: () => key.jwk,
    /** Withdraws the present key, and signs with a new one. */
    async rotate() {
      key = await newKey();
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
