/** Reads and writes fields of a document by their path, like `TaskTemplate.Placement`. */
export type Document = Record<string, unknown>;

export function getAt(document: unknown, path: string): unknown {
  let value = document;
  for (const key of path.split(".")) value = (value as Document | undefined)?.[key];
  return value;
}

/** Copies the objects on the path, which other documents may share. */
export function setAt(document: Document, path: string, value: unknown): void {
  const [key = "", ...rest] = path.split(".");
  if (rest.length === 0) {
    document[key] = value;
    return;
  }
  const inner = { ...(document[key] as Document | undefined) };
  setAt(inner, rest.join("."), value);
  document[key] = inner;
}
