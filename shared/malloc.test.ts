import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { MALLOC_ENV } from "./malloc.ts";

test.each(["deploy/systemd/skepd.service", "deploy/package/image.sh"])(
  "%s starts skepd with the allocator's settings",
  (file) => {
    const text = readFileSync(new URL(`../${file}`, import.meta.url), "utf8");
    for (const [name, value] of Object.entries(MALLOC_ENV)) {
      expect(text).toContain(`${name}=${value}`);
    }
  },
);
