/** One manager's images for tests: a real store, gateway and content, and a registry in memory. */

import { createHash } from "node:crypto";
import { createServer } from "node:http";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { onTestFinished } from "vitest";
import { createGateway } from "../../../manager/gateway/gateway-server.ts";
import { gatewayForTest, NODE_ID } from "../../../manager/gateway/testing/gateway.ts";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { listenOnSocket } from "../../../shared/node/unix-socket.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { ClusterImages } from "../cluster-images-loop.ts";
import { Images } from "../images-driver.ts";
import { Nodes } from "../nodes-driver.ts";
import { imageOfSpec } from "../service-image.ts";

export const digestOf = (bytes) => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
export const gzipped = (text) => Readable.from([gzipSync(text)]);

const login = (name) => ({ kind: "login", name, from: "192.0.2.7", accessId: name });
/** Jane has shop, Max has blog, and Kim has both. */
export const [JANE, MAX, KIM] = ["jane", "max", "kim"].map(login);

export function configOf(layers, more = {}) {
  const rootfs = { type: "layers", diff_ids: layers.map(digestOf) };
  return JSON.stringify({ os: "linux", architecture: "amd64", rootfs, ...more });
}

export async function teamsForTest() {
  const gateway = await gatewayForTest();
  await gateway.store.update((tx) => {
    for (const id of ["shop", "blog"]) {
      tx.create("ownedStack", { id, meta: newMeta(), owner: `owner-of-${id}` });
    }
    const logins = { jane: ["shop"], max: ["blog"], kim: ["shop", "blog"] };
    for (const [name, stacks] of Object.entries(logins)) {
      const rights = { role: "deploy", stacks, grants: [], expiresMs: 2 ** 50 };
      tx.create("access", { id: name, meta: newMeta(), name, ...rights });
    }
  });
  const dataRoot = tempFolder();
  const server = createServer(createGateway(gateway.ports));
  const life = { apiSocket: join(dataRoot, "api"), status: () => ({ nodeId: NODE_ID }) };
  await listenOnSocket(server, life.apiSocket);
  onTestFinished(() => void server.close());
  const { signal } = new AbortController();
  const common = { clock: systemClock, logger: silentLogger, signal, life };
  const images = new Images({ ...common, dataRoot, hostname: "m1" });
  await images.join({ has: async () => false, read: async () => undefined });
  const { names, uploads } = new ClusterImages({ ...common, images });
  const nodes = new Nodes(common);

  /** The digest of each name, and the login that a name needs. */
  const tags = new Map();
  const passwords = new Map();
  const ask = async (image, credentials) => {
    const [name, digest = tags.get(name)] = image.split("@");
    const isThere = digest !== undefined && tags.get(name) === digest;
    return isThere && credentials === (passwords.get(name) ?? credentials)
      ? { status: 200, value: { Descriptor: { digest } } }
      : { status: 403, value: { message: "denied" } };
  };
  const specOf = (stack, Image) => ({
    Name: `${stack}_web`,
    Labels: { [STACK_LABEL]: stack },
    TaskTemplate: { ContainerSpec: { Image } },
  });

  return {
    store: gateway.store,
    images,
    uploads,
    nodes,
    tags,
    passwords,
    answer: (caller, image) => names.answer(image, { credentials: "", ask }, caller),

    /** Returns the pinned name, and the layers that had to be sent. */
    async push(caller, stack, Name, layers) {
      const config = configOf(layers);
      const request = { Name, EngineID: digestOf(config), Config: btoa(config) };
      const { Missing } = await uploads.addImage(caller, stack, request);
      const sent = layers.filter((layer) => Missing.includes(digestOf(layer)));
      for (const layer of sent)
        await uploads.addLayer(caller, stack, digestOf(layer), gzipped(layer));
      const { Image } = await uploads.addImage(caller, stack, request);
      return { image: `${Image.Name}@${Image.Digest}`, digest: Image.Digest, sent };
    },

    /** Creates the stack's service as an admin, and returns its path. */
    async create(stack, image, headers = {}) {
      const body = JSON.stringify(specOf(stack, image));
      const { id } = await gateway.control.create(
        {
          kind: "service",
          specJson: Buffer.from(body),
          registryAuth: new Uint8Array(),
          ...headers,
        },
        signal,
      );
      return `/services/${id}`;
    },

    async settle(caller, stack, image, { query = "", credentials = "", ...more } = {}) {
      const document = specOf(stack, image);
      const settled = await names.settle({
        ...{ document, caller, userAgent: "Docker-Client/28.5.2", servicePath: undefined },
        query: new URLSearchParams(query),
        registry: { credentials, ask },
        ...more,
      });
      return { ...settled, image: imageOfSpec(settled.document ?? document).image };
    },
  };
}
