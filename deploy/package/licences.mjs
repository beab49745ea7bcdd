// Lists the packages in a bundle, and collects their licences.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

const PACKAGE = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const SECTION = /^#* *Licen[sc]e\n[-=\s]*(.*Copyright.*)/ms;

/** Some packages have their licence only as the last section of their README. */
function licenceOf(folder) {
  const read = (pattern) =>
    readdirSync(folder)
      .filter((name) => pattern.test(name))
      .map((name) => readFileSync(`${folder}/${name}`, "utf8").trim())
      .join("\n\n");
  const text = read(/^(licen[sc]e|notice|copying)/i) || SECTION.exec(read(/^readme/i))?.[1];
  if (text === undefined) throw new Error(`${folder} has no licence text`);
  return text;
}

/** @param metafile esbuild's */
function packagesIn(metafile) {
  const inputs = Object.keys(metafile.inputs).flatMap((input) => PACKAGE.exec(input) ?? []);
  return [...new Set(inputs)].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
    return { folder, name, version, license };
  });
}

/** Writes a JSON list of `name@version`, from which `npm run package` makes the SBOM. */
export function writePackageList(metafile, file) {
  const ids = packagesIn(metafile).map(({ name, version }) => `${name}@${version}`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(ids));
}

export function writeLicences(metafile, file) {
  const packagesByText = new Map();
  for (const { folder, name, version, license } of packagesIn(metafile)) {
    const text = licenceOf(folder);
    const same = packagesByText.get(text) ?? [];
    packagesByText.set(text, [...same, `${name} ${version} (${license})`]);
  }
  const parts = [...packagesByText].map(([text, names]) => `${names.join(", ")}\n\n${text}\n`);
  writeFileSync(file, parts.join(`\n${"-".repeat(80)}\n\n`));
}
