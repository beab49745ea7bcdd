/** The tokens that let people use the web page. */
import { notFound } from "../../shared/domain/api/refusals.ts";
import type { Access, UiToken } from "../../shared/domain/objects.ts";
import type { UiTokenReport } from "../../shared/features/access/ui-tokens.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { timestamp } from "../api/json.ts";
import { NO_BYTES } from "../api/requests.ts";
import { empty, type HandlerOf, idOf, json, type Route, read, write } from "../api/route.ts";
import { stackGrantsOf } from "../store/owners.ts";
import { onlyCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";

type PageLogin = Access & { readonly tokenDigest: string };

/** skepd asks every few seconds while somebody uses the page. */
const CONFIRM_TIMEOUT_MS = 1_000;

/**
 * Also answers without a quorum, so that people can use the page when they need it most.
 * `Confirmed` says whether a token may have been removed elsewhere.
 */
const listTokens: HandlerOf<"GET /skep/v1/ui/tokens"> = async (request, ports) => {
  const { now, signal } = request;
  const holds = ({ expiresMs }: Access | UiToken): boolean => expiresMs > now;
  const render = (tx: ReadTx): readonly UiTokenReport[] => [
    ...tokensIn(tx).filter(holds).map(renderToken),
    ...pageLoginsIn(tx)
      .filter(holds)
      .map((login) => renderLogin(tx, login)),
  ];
  const confirmed = await read(ports, withTimeout(signal, CONFIRM_TIMEOUT_MS), render).catch(
    () => undefined,
  );
  const Tokens = confirmed ?? ports.store.view(render);
  return json({ Confirmed: confirmed !== undefined, Tokens });
};

function renderToken({
  id,
  name,
  role,
  digest,
  createdMs,
  expiresMs,
  waits,
}: UiToken): UiTokenReport {
  return {
    ID: id,
    Name: name,
    Role: role,
    Digest: digest,
    Waits: waits,
    CreatedAt: timestamp(createdMs),
    ExpiresAt: timestamp(expiresMs),
  };
}

function renderLogin(tx: ReadTx, access: PageLogin): UiTokenReport {
  const { id, meta, name, role, stacks, grants, tokenDigest, expiresMs } = access;
  return {
    ID: id,
    Name: name,
    Role: role,
    Stacks: stacks,
    Grants: grants,
    StackGrants: stackGrantsOf(tx, access),
    Digest: tokenDigest,
    Waits: access.waits,
    CreatedAt: timestamp(meta.createdMs),
    ExpiresAt: timestamp(expiresMs),
  };
}

const createToken: HandlerOf<"POST /skep/v1/ui/tokens"> = async (request, ports) => {
  const asked = { kind: "ui-token", specJson: request.body, registryAuth: NO_BYTES } as const;
  const { id } = await write(ports.control.create(asked, request.signal));
  return json({ ID: id }, 201);
};

const removeToken: HandlerOf<"DELETE /skep/v1/ui/tokens/:id"> = async (request, ports) => {
  const input = idOf(request);
  const token = await read(ports, request.signal, (tx) =>
    [...pageLoginsIn(tx), ...tokensIn(tx)].find(({ id, name }) => id === input || name === input),
  );
  if (token === undefined) throw notFound("token", input);
  const { id } = token;
  if ("digest" in token) {
    await write(ports.control.remove({ kind: "ui-token", id, force: false }, request.signal));
  } else {
    const asked = { action: "remove-login", subject: id, argumentsJson: NO_BYTES };
    await write(ports.control.actOnCluster(asked, request.signal));
  }
  return empty(204);
};

function tokensIn(tx: ReadTx): readonly UiToken[] {
  return onlyCluster(tx).uiTokens ?? [];
}

function pageLoginsIn(tx: ReadTx): readonly PageLogin[] {
  return [...tx.all("access")].filter(
    (login): login is PageLogin => login.tokenDigest !== undefined,
  );
}

export const UI_TOKEN_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/ui/tokens",
    access: "admin",
    handler: listTokens,
    about: "Lists the tokens of the web page (`skep ui token`).",
  },
  {
    method: "POST",
    path: "/skep/v1/ui/tokens",
    access: "admin",
    handler: createToken,
    about: "Creates a token for the web page (`skep ui token`).",
  },
  {
    method: "DELETE",
    path: "/skep/v1/ui/tokens/:id",
    access: "admin",
    handler: removeToken,
    about: "Removes a token of the web page (`skep ui token`).",
  },
];
