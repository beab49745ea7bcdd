// Writes Skep's own type for each stored message, and the functions between the two. The tags that
// it reads in the comments of a .proto file are listed at the top of types.proto.
import protobuf from "protobufjs";

const TAG = /(?:^|\s+)@(\w+)(?:\(([^)]*)\))?/g;
const TAGS = "type name optional default intern in if skip unread copy level".split(" ");
const HELPERS = "copyBytes, decodeList, intern";
const JSON_HELPERS = "jsonBytes, parseJsonBytes, utf8Bytes, utf8Text";

export function tagsOf({ comment, fullName }) {
  const tags = [...(comment ?? "").matchAll(TAG)].map(([, tag, value]) => [tag, value ?? true]);
  const [unknown] = tags.find(([tag]) => !TAGS.includes(tag)) ?? [];
  if (unknown !== undefined) {
    throw new Error(`${fullName}: @${unknown}: expected one of @${TAGS.join(", @")}`);
  }
  return Object.fromEntries(tags);
}

const nameOf = (message) => tagsOf(message).name ?? message.name;

function docOf({ comment }, indent) {
  const text = (comment ?? "").replace(TAG, "").replaceAll("\n", " ").trim();
  return text === "" ? [] : [`${indent}/** ${text} */`];
}

/**
 * How one value of a field is mapped.
 * @returns its `type`, the wire's `empty` value, and `encode` and `decode`, which wrap an expression
 */
function planValue(field, tags) {
  const same = (code) => code;
  const call = (name) => (code) => `${name}(${code})`;
  const converted = (type, empty) => ({
    ...{ type, empty },
    ...{ encode: call(`encode${type}`), decode: call(`decode${type}`) },
  });
  if (field.resolvedType) return converted(nameOf(field.resolvedType), "{}");
  if (field.map) {
    const copy = (code) => `{ ...${code} }`;
    return { type: "Readonly<Record<string, string>>", encode: copy, decode: copy };
  }
  if (field.type === "bytes" && field.name.endsWith("Json")) {
    const decode = (code) => `parseJsonBytes<${tags.type}>(${code}, "${propertyOf(field)}")`;
    return { type: tags.type, encode: call("jsonBytes"), decode };
  }
  if (field.type === "bytes" && field.name.endsWith("Pem")) {
    return { type: "string", encode: call("utf8Bytes"), decode: call("utf8Text") };
  }
  if (field.type === "bytes")
    return { type: "Uint8Array", encode: same, decode: call("copyBytes") };
  if (field.type === "bool") return { type: "boolean", empty: "false", encode: same, decode: same };
  if (field.type === "string") {
    const read = tags.intern ? call("intern") : call("");
    const decode = tags.type
      ? (code) => `${read(code)} as ${tags.type}`
      : tags.intern
        ? read
        : same;
    return { type: tags.type ?? "string", empty: `"${tags.default ?? ""}"`, encode: same, decode };
  }
  if (tags.type) return converted(tags.type, "0");
  const isTime = field.type === "int64" && field.name.endsWith("Ms");
  return { type: isTime ? "Instant" : "number", empty: "0", encode: same, decode: same };
}

export function propertyOf(field) {
  const tags = tagsOf(field);
  const name = field.name.replace(/Json$/, "").slice(tags.in?.length ?? 0);
  return tags.name ?? name[0].toLowerCase() + name.slice(1);
}

/** @returns a property's declaration, its code in both directions, and when it is present */
function planProperty(field) {
  const tags = tagsOf(field);
  const value = planValue(field, tags);
  const [name, wire] = [propertyOf(field), `wire.${field.name}`];
  const own = `value.${tags.in ? `${tags.in}.` : ""}${name}`;
  const hasLength = field.repeated || field.type === "bytes";
  let isPresent;
  if (field.options?.proto3_optional) isPresent = `${wire} !== undefined && ${wire} !== null`;
  else if (tags.if) isPresent = `wire.${tags.if}`;
  else if (tags.optional && field.map) isPresent = `Object.keys(${wire} ?? {}).length > 0`;
  else if (tags.optional || tags.unread) isPresent = hasLength ? `${wire}?.length` : wire;
  const isNarrowed = isPresent !== undefined && !tags.if;
  const given =
    isNarrowed || !value.empty ? wire : `${wire} ${tags.default ? "||" : "??"} ${value.empty}`;
  const item = field.resolvedType && value.type;
  const list = {
    type: `readonly ${value.type}[]`,
    write: item ? `${own}.map(encode${item})` : `${own}.slice()`,
    read: `decodeList(${wire}${item ? `, decode${item}` : ""})`,
  };
  const single = { type: value.type, write: value.encode(own), read: value.decode(given) };
  return { ...(field.repeated ? list : single), field, tags, name, own, isPresent };
}

/** `line` writes one property; `nested` wraps the lines of the properties that are `@in` one. */
function grouped(properties, line, nested) {
  const groups = [...new Set(properties.map(({ tags }) => tags.in))].filter(Boolean);
  const within = (group) => properties.filter(({ tags }) => tags.in === group).flatMap(line);
  const indented = (group) => within(group).map((text) => `  ${text}`);
  return [...within(undefined), ...groups.flatMap((group) => nested(group, indented(group)))];
}

function writeType(message, properties) {
  const declaration = ({ field, name, type, isPresent }) => [
    ...docOf(field, "  "),
    `  readonly ${name}${isPresent ? "?" : ""}: ${type};`,
  ];
  return [
    ...docOf(message, ""),
    `export interface ${nameOf(message)} {`,
    ...grouped(properties, declaration, (name, lines) => [
      `  readonly ${name}: {`,
      ...lines,
      "  };",
    ]),
    "}",
  ];
}

function writeEncoder(message, properties) {
  const [name, wire] = [nameOf(message), `skep.v1.${message.name}.$Properties`];
  const isConditional = ({ field, isPresent }) => isPresent || field.repeated;
  const conditional = ({ field, tags, own, write, isPresent }) => {
    const condition = `  if (${own}${isPresent ? " !== undefined" : ".length > 0"})`;
    const flag = tags.if ? [`${condition} wire.${tags.if} = true;`] : [];
    return [`${condition} wire.${field.name} = ${write};`, ...flag];
  };
  const always = properties.filter((one) => !isConditional(one));
  return [
    `export function encode${name}(value: ${name}): ${wire} {`,
    `  const wire: ${wire} = {`,
    ...always.map(({ field, write }) => `    ${field.name}: ${write},`),
    "  };",
    ...properties.filter(isConditional).flatMap(conditional),
    "  return wire;",
    "}",
  ];
}

/** Sets properties in one order, so that objects share a few hidden classes. */
function writeDecoder(message, properties) {
  const name = nameOf(message);
  const always = properties.filter(({ isPresent }) => !isPresent);
  const optional = properties.filter(({ isPresent, tags }) => isPresent && !tags.unread);
  return [
    `export function decode${name}(wire: skep.v1.${message.name}.$Properties): ${name} {`,
    `  const value: Draft<${name}> = {`,
    ...grouped(
      always,
      (one) => `    ${one.name}: ${one.read},`,
      (group, lines) => [`    ${group}: {`, ...lines, "    },"],
    ),
    "  };",
    ...optional.map((one) => `  if (${one.isPresent}) value.${one.name} = ${one.read};`),
    "  return value;",
    "}",
  ];
}

function writeCopier(message, properties) {
  const name = nameOf(message);
  const names = (some) => some.map((one) => one.tags.in ?? one.name);
  const always = new Set(names(properties.filter(({ isPresent }) => !isPresent)));
  const optional = names(properties.filter(({ isPresent }) => isPresent));
  return [
    "/** As `{ ...value }`, in a tenth of the time and with the decoder's hidden class. */",
    `export function copy${name}(value: ${name}): Draft<${name}> {`,
    `  const copy: Draft<${name}> = {`,
    ...[...always].map((one) => `    ${one}: value.${one},`),
    "  };",
    ...optional.map((one) => `  if (value.${one} !== undefined) copy.${one} = value.${one};`),
    "  return copy;",
    "}",
  ];
}

/** The types that `@type` names, by the file that declares them. */
function writeImports(fields) {
  const named = (some) => [...new Set(some.map((field) => tagsOf(field).type))].filter(Boolean);
  const numbered = named(fields.filter(({ type }) => type in protobuf.types.packed));
  const types = named(fields).filter((name) => name !== "object");
  const homes = [
    [/Id$/, "../../util/ids.ts"],
    [/Spec$/, "../spec.ts"],
    [{ test: (name) => numbered.includes(name) }, "../task-state.ts"],
    [/^(ProblemKind|Severity)$/, "../verdict/problem.ts"],
    [/^(MessageFormat|News)$/, "../../features/notify/message.ts"],
    [/^VolumeFault$/, "../volumes/volume-identity.ts"],
    [/^TaskReason$/, "../task-reasons/reason.ts"],
    [/^(NodeReason|Sickness)$/, "../nodes/node-reason.ts"],
    [/^UpdateRequests$/, "../specs/update-requests.ts"],
    [/^(UpdateReason|RevisionOrigin)$/, "../specs/update-reason.ts"],
    [/^Dependencies$/, "../labels/start-condition.ts"],
    [/^BindAddress$/, "../network/bind-address.ts"],
    [/^(StackVersionOrigin|ProjectSource)$/, "../api/stack.ts"],
    [/^VariableUses$/, "../api/stack-variables.ts"],
    [/./, "../objects.ts"],
  ];
  const homeOf = (name) => homes.find(([pattern]) => pattern.test(name))[1];
  const converters = numbered.flatMap((name) => [`decode${name}`, `encode${name}`]);
  return [
    'import type { skep } from "../../../proto/messages.ts";',
    'import type { Instant } from "../../util/clock.ts";',
    ...homes.map(([, file]) => {
      return `import type { ${types.filter((name) => homeOf(name) === file).join(", ")} } from "${file}";`;
    }),
    `import { type Draft, ${[HELPERS, ...converters].join(", ")} } from "../codec.ts";`,
    `import { ${JSON_HELPERS} } from "../api/json-bytes.ts";`,
  ];
}

/** @param roots these messages and all that they contain */
export function objectsSource(roots) {
  const messages = new Set(roots);
  for (const { fieldsArray } of messages) {
    for (const { resolvedType } of fieldsArray) if (resolvedType) messages.add(resolvedType);
  }
  const fieldsOf = ({ fieldsArray }) => fieldsArray.filter((field) => !tagsOf(field).skip);
  const blocks = [...messages].flatMap((message) => {
    const properties = fieldsOf(message).map(planProperty);
    const copier = tagsOf(message).copy ? [writeCopier] : [];
    const writers = [writeType, writeEncoder, writeDecoder, ...copier];
    return writers.map((write) => write(message, properties));
  });
  const head = [
    "// Generated by proto/generate.mjs from proto/*.proto. Do not edit.",
    ...writeImports([...messages].flatMap(fieldsOf)),
  ];
  return `${[head, ...blocks].map((lines) => lines.join("\n")).join("\n\n")}\n`;
}
