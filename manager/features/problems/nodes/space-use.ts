/** Says what takes a full disk's space, and what to do about the largest user. */

import { type Alternative, onSystem } from "../../../../shared/domain/advice.ts";
import {
  adviceOf,
  type NextStep,
  type Subject,
} from "../../../../shared/domain/verdict/problem.ts";
import type { SpaceKind, SpaceUser } from "../../../../shared/features/problems/space-users.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import type { ReadTx } from "../../../store/types.ts";

const MAX_SHOWN = 5;
/** A user with less than this part of the largest one's size explains nothing. */
const MIN_SHARE = 0.01;

interface NamedUser extends SpaceUser {
  /** The name comes from the store, never from the node. */
  readonly service: string | undefined;
}

const ownerOf = ({ service, name }: NamedUser): string => service ?? `container ${name}`.trim();
const ofService = ({ service }: NamedUser): string => (service ? ` of ${service}` : "");

const TITLES: { readonly [Kind in SpaceKind]: (user: NamedUser) => string } = {
  logs: (user) => `logs of ${ownerOf(user)}`,
  layer: (user) => `files that ${ownerOf(user)} wrote outside its volumes`,
  volume: (user) => `volume ${user.name}${ofService(user)}`,
  "old-copy": ({ name }) => `volume copy ${name}`,
  folder: (user) => `folder ${user.path}${ofService(user)}`,
  images: () => "images",
  "build-cache": () => "the build cache",
  skepd: () => "skepd's data",
  other: () => "other files",
};

/** @param users largest first */
export function spaceUse(
  tx: ReadTx,
  users: readonly SpaceUser[],
  node: Subject,
  diskPath: string,
): { readonly text: string; readonly next: NextStep } | undefined {
  const named = users.slice(0, MAX_SHOWN).map((user) => ({
    ...user,
    service: tx.get("service", user.serviceId as ServiceId)?.spec.Name,
  }));
  const [largest] = named;
  if (largest === undefined) return undefined;
  const shown = named.filter(({ bytes }) => bytes >= largest.bytes * MIN_SHARE);
  const parts = shown.map((user) => `${TITLES[user.kind](user)} (${formatBytes(user.bytes)})`);
  const text = `The space goes to ${parts.join(", ")}.`;
  const next = stepFor(largest, node, diskPath);
  // Skep never empties the build cache, because it is the user's too.
  if (!shown.slice(1).some(({ kind }) => kind === "build-cache")) return { text, next };
  const cache = emptyBuildCache(node);
  const also = `${next.text} \`${cache.command}\` on ${node.name} empties the build cache.`;
  const alternatives = [...adviceOf(next).alternatives, cache];
  return { text, next: { ...next, text: also, alternatives } };
}

function emptyBuildCache(node: Subject): Alternative {
  return {
    text: `On ${node.name}, empty the build cache. The next builds then take longer.`,
    ...onSystem(node, sh`docker builder prune --all --force`),
  };
}

/** INVARIANT: no `command` can lose data. A text that names such a command says what is lost. */
function stepFor(user: NamedUser, node: Subject, diskPath: string): NextStep {
  const { kind, service, name, path } = user;
  const du = onSystem(node, sh`du -x -h -d 2 -- ${path || diskPath}`);
  switch (kind) {
    case "logs": {
      const why = `why ${ownerOf(user)} prints so much.`;
      const read =
        service === undefined
          ? {
              text: `On ${node.name}, see ${why}`,
              ...(name ? onSystem(node, sh`docker logs --tail 20 ${name}`) : du),
            }
          : { text: `See ${why}`, command: sh`skep logs --tail 20 ${service}` };
      if (path === "") return read;
      const empty = {
        ...onSystem(node, sh`truncate -s 0 ${path}`),
        text: `To make room at once, empty the largest log on ${node.name}.`,
        loses: "the lines of that log",
      };
      const text = `${read.text} To make room at once, \`${empty.command}\` on ${node.name} empties the largest log, whose lines are then lost.`;
      return { ...read, text, alternatives: [read, empty] };
    }
    case "layer":
      return {
        text: `On ${node.name}, see which files ${ownerOf(user)} has written. They are lost with their container, so copy what you need before you remove that.`,
        ...(name ? onSystem(node, sh`docker diff ${name}`) : du),
      };
    case "volume":
    case "folder":
      return {
        text: `Enlarge the disk of ${node.name}, or see there what grows in ${TITLES[kind](user)}.`,
        ...du,
      };
    case "old-copy":
      return {
        text: "See which copies you still need. `skep volume discard` deletes an old one, with any writes that only it has.",
        command: sh`skep volume ls`,
      };
    case "images":
      return {
        text: `On ${node.name}, see which images no container uses. \`docker image rm\` removes one, which is lost if no registry or other node has it.`,
        ...onSystem(node, sh`docker system df --verbose`),
      };
    case "build-cache":
      return emptyBuildCache(node);
    case "skepd":
    case "other":
      return {
        text: `Enlarge the disk of ${node.name}, or see there what uses the space.`,
        ...du,
      };
  }
}
