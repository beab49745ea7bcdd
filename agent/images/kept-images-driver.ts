/** Gives a service the image that wrote its data, in place of the one that its tag has moved to. */

import { AS_SKEPD } from "../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER, RESOLVE_IMAGE } from "../../shared/domain/api/docker-api.ts";
import { databaseOfImage } from "../../shared/domain/images/databases.ts";
import { nameOfImage } from "../../shared/domain/images/image-name.ts";
import {
  IMAGE_OF_DATA_PATH,
  type ImageOfData,
  isOwnByLogin,
} from "../../shared/domain/images/kept-image.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { sh } from "../../shared/util/command-line.ts";
import { refuse } from "../../shared/util/document.ts";
import type { Images } from "./images-driver.ts";
import type { Nodes } from "./nodes-driver.ts";
import { isResolvable, type ServiceImage, specIn, withImage } from "./service-image.ts";
import type { ServiceWrite, SettledWrite } from "./service-images-driver.ts";
import type { ServiceVolumes } from "./service-volumes-driver.ts";
import type { TeamImages } from "./teams/team-images-driver.ts";

export interface KeptImagesOptions {
  readonly images: Pick<Images, "report">;
  readonly nodes: Pick<Nodes, "api">;
  readonly volumes: Pick<ServiceVolumes, "look">;
  readonly names: Pick<TeamImages, "settle" | "credentialsFor" | "hasTold" | "serviceOf">;
  readonly signal: AbortSignal;
}

export async function settleKept(
  options: KeptImagesOptions,
  write: ServiceWrite,
): Promise<SettledWrite> {
  const { names, nodes } = options;
  const spec = specIn(write.document) ?? {};
  const image = imageOf(spec);
  const { pull = keepsByDefault(options, write) ? "default" : "newest" } = write;
  const isByName = write.pull === undefined || isResolvable(image);
  const newest = await names.settle(write);
  if (pull === "newest" || newest.isBuilt || image === "") return newest;
  const headers = { ...AS_SKEPD, [AGENT_HEADER]: "1" };
  const next = specIn(newest.document) ?? spec;
  const kept = isByName && (await nodes.api<ImageOfData | null>(IMAGE_OF_DATA_PATH, headers, next));
  if (!kept) return pull === "never" ? withoutPull(options, write, newest) : newest;
  const found = imageOf(next);
  if (found === kept.image) return newest;
  if (pull !== "default") return settleTo(options, write, kept);
  const login = Buffer.from(await names.credentialsFor(write, image), "base64");
  if (isOwnByLogin(image, login)) return newest;
  const settled = await settleTo(options, write, kept);
  if (!found.includes("@") || found.endsWith(kept.pinned.slice(kept.pinned.indexOf("@"))))
    return settled;
  const name = nameOfImage(image);
  // The docker CLI 29 looks up no digest, so the name that the spec has would change nothing.
  const newer = kept.image.includes("@") ? name : found;
  const update = sh`docker service update --image ${newer} ${spec.Name ?? ""}`;
  const ahead = write.pull ? "deploy with --pull always" : `run \`${update}\``;
  const note = `a newer ${name} exists, but ${spec.Name} keeps the image that wrote the data. To take the newer one, ${ahead}`;
  return { ...settled, warnings: [...settled.warnings, note], isOutdated: true };
}

/**
 * A client of Docker's API has no `pull_policy`, so only well-known databases keep their image. An
 * update asks for the newest if its client has read the spec, and so sends `Runtime` back.
 */
function keepsByDefault({ names }: KeptImagesOptions, write: ServiceWrite): boolean {
  const { document, query, servicePath } = write;
  const spec = specIn(document) ?? {};
  const isEdit = spec.TaskTemplate?.Runtime !== undefined || query.get(RESOLVE_IMAGE) === "always";
  if (servicePath !== undefined && (isEdit || query.get("rollback") === "previous")) return false;
  const image = imageOf(spec);
  const written = spec.Labels?.["com.docker.stack.image"] ?? image;
  return databaseOfImage(image) !== undefined && (isResolvable(written) || names.hasTold(image));
}

/** The image passes the checks of a limited caller again, but no name is looked up. */
async function settleTo(
  { names }: KeptImagesOptions,
  write: ServiceWrite,
  image: ServiceImage,
): Promise<SettledWrite> {
  const document = withImage(write.document, image);
  const query = new URLSearchParams({ [RESOLVE_IMAGE]: "never" });
  return { document, ...(await names.settle({ ...write, document, query })) };
}

/** A new name gets this node's image, or else the newest if a node has that already. */
async function withoutPull(
  options: KeptImagesOptions,
  write: ServiceWrite,
  newest: SettledWrite,
): Promise<SettledWrite> {
  const { images, volumes, names, signal } = options;
  const image = imageOf(specIn(write.document) ?? {});
  if ((await names.serviceOf(write))?.image === image) return newest;
  const spec = specIn(newest.document ?? write.document) ?? {};
  const name = nameOfImage(image);
  const own = isResolvable(image) ? await images.report(name, signal) : undefined;
  const [digest] = own?.details?.digests ?? [];
  if (digest !== undefined && imageOf(spec).includes("@"))
    return settleTo(options, write, { image: `${name}@${digest}`, platforms: [] });
  if (own?.record.image || (await volumes.look(spec, signal))) return newest;
  const ahead = `Run \`${sh`docker pull ${image}`}\` on this manager, or deploy with --pull missing`;
  const message = `found no image ${image}, and its pull policy is never. ${ahead}`;
  return refuse("", message, "FAILED_PRECONDITION");
}
