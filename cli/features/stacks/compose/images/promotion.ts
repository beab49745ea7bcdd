/** `--images-from`: gives a project's services the very images that another stack has run. */

import { commitText, type StackImages } from "../../../../../shared/domain/api/stack.ts";
import { isHostImage } from "../../../../../shared/domain/images/host-image.ts";
import { taggedImage } from "../../../../../shared/domain/images/image-name.ts";
import { IMAGE_ID_LABEL } from "../../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { withSteps } from "../../../../project/convert/pre-start.ts";
import { fullName, imageOf } from "../../../../project/convert/scope.ts";
import type { Build, Project } from "../../../../project/read/model.ts";
import type { Remark } from "../../../../project/remark.ts";
import { asPromoted, otherArguments } from "./build-record.ts";
import { idOf, type NamedImages, pinOf, withImage } from "./images-driver.ts";

interface Match {
  /** The service's name in the file. */
  readonly key: string;
  /** As the file names it. */
  readonly image: string;
  /** Its own, or that of the service whose image it names. */
  readonly build: Build | undefined;
  readonly source: ServiceSpec | undefined;
}

function matchesOf(project: Project, { Stack, Services }: StackImages): readonly Match[] {
  const services = Object.entries(withSteps(project).project.services ?? {}).map(([key, one]) => ({
    key,
    image: taggedImage(imageOf(project, key, one)),
    build: one.build,
  }));
  return services.map((own) => {
    const maker = own.build ? own : services.find((one) => one.build && one.image === own.image);
    const { key, build } = maker ?? own;
    return { ...own, build, source: Services.find(({ Name }) => Name === `${Stack}_${key}`) };
  });
}

export function promotionRemarks(project: Project, from: StackImages): readonly Remark[] {
  const version = `version ${from.Version} of ${from.Stack}`;
  return matchesOf(project, from).flatMap(({ key, image, build, source }): readonly Remark[] => {
    // The service that builds an image answers for all that name it.
    if (build && project.services?.[key]?.build === undefined) return [];
    const path = ["services", key, build ? "build" : "image"];
    const refused = (message: string): readonly Remark[] => [{ verdict: "refused", path, message }];
    if (source === undefined) {
      const lacks = `${version} has no such service`;
      if (build) return refused(`${lacks}, so nobody has tested an image. Deploy it there first`);
      return [{ verdict: "notice", path, message: `${lacks}, so its image is chosen as usual` }];
    }
    const theirs = pinOf(source).image;
    if (!theirs.includes("@") && !isHostImage(theirs))
      return refused(`${version} names ${theirs} without a digest, so its exact image is unknown`);
    const names = build ? otherArguments(source, build) : [];
    if (names.length > 0) {
      const harm = `the image of ${version} was built with another value of ${names.join(", ")}`;
      return refused(
        `${harm}. Read that value when the task starts, or deploy without --images-from`,
      );
    }
    // The next deploy would go back to the file's tag, which may also be a database's version.
    const [[name = ""], [wanted, digest]] = [theirs.split("@"), image.split("@")];
    if (build || (digest ? theirs.endsWith(digest) : taggedImage(name) === wanted)) return [];
    const ahead = "Name the same image in the file, or set its variable with --set";
    return refused(`${version} has ${digest ? theirs : name}, and not ${image}. ${ahead}`);
  });
}

export function withPromotedImages(
  project: Project,
  named: NamedImages,
  from: StackImages,
): NamedImages {
  const matches = new Map(matchesOf(project, from).map((one) => [fullName(project, one.key), one]));
  const services = named.services.map((spec) => {
    const { build, source } = matches.get(spec.Name ?? "") ?? {};
    if (source === undefined) return spec;
    const { [IMAGE_ID_LABEL]: _, ...Labels } = spec.TaskTemplate?.ContainerSpec?.Labels ?? {};
    const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Labels };
    const plain = { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
    const pinned = withImage(plain, pinOf(source), idOf(source));
    return build ? asPromoted(pinned, source) : pinned;
  });
  const promoted = [...matches].filter(([, { source }]) => source !== undefined);
  const asked = promoted.map(([name]) => [name, "newest"] as const);
  return { ...named, services, wishes: new Map([...named.wishes, ...asked]) };
}

/** Names the version, so that a log shows what was promoted. */
export function promotionNote({ Stack, Version, ...git }: StackImages): string {
  const commit = commitText(git);
  return `Taking the images of ${Stack}@${Version}${commit && `, which was deployed from ${commit}`}.\n`;
}
