/**
 * Adds the tag and drops the default registry, as docker's client does. Otherwise an update through
 * docker would replace every task.
 */
export function taggedImage(image: string): string {
  if (/^sha256:[0-9a-f]{64}$/.test(image)) return image;
  const familiar = image.replace(/^(index\.)?docker\.io\//, "").replace(/^library\/(?=[^/]+$)/, "");
  if (familiar.includes("@")) return familiar;
  const tagged = familiar.lastIndexOf(":") > familiar.lastIndexOf("/");
  return tagged ? familiar : `${familiar}:latest`;
}

/** `shop:7@sha256:…` is `shop:7`, and so is `docker.io/library/shop:7`. */
export function nameOfImage(image: string): string {
  return taggedImage(image.split("@")[0] ?? "");
}
