import { BACKUPS } from "./backups.ts";
import { COPIES } from "./copies.ts";
import { COPY_COMMANDS } from "./copy-commands.ts";
import { DEPLOYS } from "./deploys.ts";
import { EDITS } from "./edits.ts";
import { FINDINGS } from "./findings.ts";
import { FOLDERS } from "./folders.ts";
import { HOSTNAMES } from "./hostnames.ts";
import { IMAGE_VOLUMES } from "./image-volumes.ts";
import { LOOKS } from "./looks.ts";
import { MIGRATION } from "./migration.ts";
import { ONLY_COPIES } from "./only-copies.ts";
import { RECIPES } from "./recipes.ts";
import { REFUSALS } from "./refusals.ts";
import { REPLICAS } from "./replicas.ts";
import { sequenceProgram } from "./runner.ts";
import { STOPS } from "./stops.ts";
import { STORAGE } from "./storage.ts";
import { UNKEPT_VOLUMES } from "./unkept-volumes.ts";
import { UPDATES } from "./updates.ts";
import { WRITTEN_VOLUMES } from "./written-volumes.ts";

export const program = sequenceProgram({
  copies: COPIES,
  "copy-commands": COPY_COMMANDS,
  "image-volumes": IMAGE_VOLUMES,
  "written-volumes": WRITTEN_VOLUMES,
  "unkept-volumes": UNKEPT_VOLUMES,
  hostnames: HOSTNAMES,
  stops: STOPS,
  "only-copies": ONLY_COPIES,
  storage: STORAGE,
  folders: FOLDERS,
  updates: UPDATES,
  backups: BACKUPS,
  migration: MIGRATION,
  edits: EDITS,
  looks: LOOKS,
  refusals: REFUSALS,
  findings: FINDINGS,
  replicas: REPLICAS,
  deploys: DEPLOYS,
  recipes: RECIPES,
});
