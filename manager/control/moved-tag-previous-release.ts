/**
 * For 0.7.0: its skepd gives a service the newest image of its tag, and leaves the data's safety to
 * the leader. So a write that comes through such a manager meets one more rule.
 */

import { databaseOfImage } from "../../shared/domain/images/databases.ts";
import { nameOfImage } from "../../shared/domain/images/image-name.ts";
import { isOwnByLogin } from "../../shared/domain/images/kept-image.ts";
import { PREVIOUS_RELEASE } from "../../shared/domain/live-peers.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { type ChangeRule, type ClientChange, eachService, type Fact } from "../judge/change.ts";
import type { Table } from "../judge/review.ts";
import { hasData, imageOfData } from "../volumes/image-of-data.ts";

/** The names of a deploy's services for which nobody has asked for a newer image. */
export const GUARDED_TAGS: Fact<ReadonlySet<string> | undefined> = { name: "guarded tags" };

const MOVED_TAG: ChangeRule = {
  id: "moved-tag",
  verdict: "asks",
  protects: "a service's data",
  finds: "give the service another image only because its tag has moved",
  instead: "a deploy through an upgraded manager keeps the image",
  check: eachService(["file", "deploy"], ({ name, service }, change) => {
    if (service === undefined || !hasData(service) || !followsTagUnasked(service, change))
      return [];
    const image = imageOf(service.spec);
    const [, digest] = image.split("@");
    const kept = imageOfData(change.before, service.spec)?.pinned;
    if (digest === undefined || kept === undefined || kept.endsWith(`@${digest}`)) return [];
    const text = `${name} has data, and gets another image only because the tag ${nameOfImage(image)} has moved`;
    const keep = `This manager runs Skep ${PREVIOUS_RELEASE}. Deploy through an upgraded one, which keeps the image`;
    const ahead = {
      skep: `${keep}, or take the newer one with pull_policy: always or --pull always`,
      docker: `${keep}, or take the newer one with image: ${image}`,
    };
    return [{ text, ahead }];
  }),
};

function followsTagUnasked(service: Service, { intent, facts, after }: ClientChange): boolean {
  const { spec, owner, registryAuth } = service;
  const image = imageOf(spec);
  const written = spec.Labels?.["com.docker.stack.image"];
  const uploads = owner === undefined ? [] : after.by("uploadedImage", "owner", owner);
  if (uploads.some(({ digest }) => image.endsWith(`@${digest}`))) return false;
  if (written?.includes("@") || isOwnByLogin(image, registryAuth)) return false;
  if (intent === "file") return written !== undefined && databaseOfImage(image) !== undefined;
  return facts(GUARDED_TAGS).some((names) => names?.has(spec.Name ?? ""));
}

export function withMovedTag(table: Table): Table {
  return { ...table, rules: [...table.rules, MOVED_TAG] };
}
