/** The routes that begin, follow and cancel moves. The leader answers them all. */
import { asking } from "../../api/ask-leader.ts";
import type { Route } from "../../api/route.ts";

export const MOVE_ROUTES: readonly Route[] = [
  {
    method: "POST",
    path: "/skep/v1/volume-moves",
    access: "deploy",
    handler: asking("move-volume"),
    about: "Begins to move a volume to another node (`skep volume move`).",
  },
  {
    method: "GET",
    path: "/skep/v1/volume-moves",
    access: "read",
    handler: asking("show-volume-moves"),
    page: true,
    about: "Lists the moves and restores of volumes (`skep volume moves`).",
  },
  {
    method: "GET",
    path: "/skep/v1/volume-moves/:id",
    access: "read",
    handler: asking("show-volume-moves"),
    about: "Shows the progress of a move.",
  },
  {
    method: "POST",
    path: "/skep/v1/volume-moves/:id/cancel",
    access: "deploy",
    handler: asking("cancel-volume-move"),
    about:
      "Cancels a move, unless the volume has its new home already (`skep volume move --cancel`).",
  },
  {
    method: "GET",
    path: "/skep/v1/volumes/:id/size",
    access: "deploy",
    handler: asking("measure-volume"),
    page: true,
    about: "Has a volume's home measure it. The answer is empty until the size is known.",
  },
];
