/** Takes pictures of the page, if `--pictures` has named a folder. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SCREEN, type TroubleWorld } from "./world.ts";

export const PICTURES: string = process.env["TROUBLES_PICTURES"] ?? "";
/** The manual's folder gets only the pictures that it already has. */
const isWanted = (path: string): boolean => !PICTURES.endsWith("/docs/images") || existsSync(path);

const LOOKS = [
  { suffix: "", colorScheme: "light", viewport: SCREEN },
  { suffix: "-dark", colorScheme: "dark", viewport: SCREEN },
  { suffix: "-phone", colorScheme: "light", viewport: { width: 390, height: 844 } },
] as const;
/** A view has then fetched its data and drawn its charts. */
const DRAWN_MS = 1_500;

/** Keeps the first screen, and beside it what `skep status` prints. */
export async function pictureTrouble(world: TroubleWorld, name: string): Promise<void> {
  const path = join(PICTURES, `trouble-${name.replace(/\W+/g, "-")}`);
  if (PICTURES === "" || !isWanted(`${path}.png`)) return;
  await world.page.screenshot({ path: `${path}.png` });
  const { stdout, stderr } = await world.manager.skep("status");
  writeFileSync(`${path}.txt`, stdout + stderr);
}

/** Keeps the view that is open: light, dark and on a phone. */
export async function pictureView({ page }: TroubleWorld, name: string): Promise<void> {
  for (const { suffix, colorScheme, viewport } of LOOKS.toReversed()) {
    const path = join(PICTURES, `page-${name}${suffix}.png`);
    if (!isWanted(path)) continue;
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    await page.waitForTimeout(DRAWN_MS);
    await page.screenshot({ path });
  }
}
