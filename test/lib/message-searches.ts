/** Finds the places where source compares or searches English text, and the texts that it writes. */
import { parseSync, Visitor } from "oxc-parser";

const SEARCHES =
  /^(includes|startsWith|endsWith|indexOf|lastIndexOf|search|match|matchAll|split|replace|replaceAll)$/;
/** These also tidy a text for display, which decides nothing. */
const EDITS = /^(split|replace|replaceAll)$/;
/** The names under which Skep passes its sentences around. */
const MESSAGE = /^(err|message|reason|why|cause|problem|advice|warning|detail)$/i;
const PHRASE = /[a-z][a-z'-]*(?: [a-z][a-z'-]*)+/gi;

export interface Search {
  readonly file: string;
  readonly line: number;
  /** Words that the code looks for, and that the source also writes. */
  readonly ownPhrase?: string;
  /** The searched value has a message's name. */
  readonly isInMessage: boolean;
  /** The code builds an error and compares a text with its message, so the words are Skep's. */
  readonly isBuilt: boolean;
}

/** `sources` has each file's text by its path. */
export function messageSearches(sources: ReadonlyMap<string, string>): Search[] {
  const files = [...sources].map(([file, text]) => scan(file, text));
  const written = files.flatMap((one) => one.written).join("\n");
  const tags = new Set(files.flatMap((one) => one.tags));
  const exported = new Map(files.flatMap((one) => [...one.exported]));
  return files.flatMap(({ file, text, searches, constants, imported, errorNames }) => {
    const constantOf = (name) =>
      constants.get(name) ?? (imported.has(name) ? exported.get(name) : undefined);
    const found = new Map<number, Search>();
    for (const { at, needle, haystack, isEquality } of searches) {
      const texts = textsOf(needle, constantOf).filter((one) => !(isEquality && tags.has(one)));
      const ownPhrase = texts
        .flatMap((one) => one.match(PHRASE) ?? [])
        .find((phrase) => written.includes(phrase));
      const isInMessage = MESSAGE.test(nameOf(haystack));
      const isBuilt = isEquality && isBuiltMessage(needle, errorNames);
      if (ownPhrase === undefined && !isInMessage && !isBuilt) continue;
      const line = text.slice(0, at).split("\n").length;
      const before = found.get(line);
      found.set(line, {
        file,
        line,
        ownPhrase: before?.ownPhrase ?? ownPhrase,
        isInMessage: isInMessage || before?.isInMessage === true,
        isBuilt: isBuilt || before?.isBuilt === true,
      });
    }
    return [...found.values()];
  });
}

function scan(file: string, text: string) {
  const [written, tags, searches] = [[], [], []];
  const [constants, exported] = [new Map(), new Map()];
  const [imported, needles, errorNames] = [new Set(), new Set(), new Set()];
  const search = (at, needle, haystack, isEquality = false) => {
    needles.add(needle);
    searches.push({ at: at.start, needle, haystack, isEquality });
  };
  const { program, errors } = parseSync(file, text);
  if (errors.length > 0) throw new Error(`${file}: ${errors[0].message}`);
  new Visitor({
    ImportSpecifier: ({ local }) => imported.add(local.name),
    VariableDeclarator({ id, init }) {
      if (init && /^[A-Z_0-9]+$/.test(id.name ?? "")) constants.set(id.name, init);
      if (buildsError(init)) errorNames.add(id.name);
    },
    ExportNamedDeclaration({ declaration }) {
      for (const { id, init } of declaration?.declarations ?? []) exported.set(id.name, init);
    },
    TSLiteralType: ({ literal }) => tags.push(literal.value),
    TSAsExpression({ expression }) {
      tags.push(...(expression.elements ?? []).map((one) => one?.value));
    },
    CallExpression(call) {
      const { object, property } = call.callee;
      const [first] = call.arguments;
      if (first === undefined || property === undefined) return;
      if (/^(test|exec)$/.test(property.name)) search(call, object, first);
      else if (SEARCHES.test(property.name))
        search(call, first, EDITS.test(property.name) ? undefined : object);
    },
    NewExpression(call) {
      if (call.callee.name === "RegExp") search(call, call.arguments[0]);
    },
    BinaryExpression(node) {
      if (!/^[!=]==$/.test(node.operator)) return;
      for (const side of [node.left, node.right]) search(node, side, undefined, true);
    },
    SwitchCase: (node) => node.test && search(node, node.test, undefined, true),
    Literal(node) {
      // A pattern in a table is searched for too.
      if (node.regex) search(node, node);
      else if (typeof node.value === "string" && !needles.has(node)) written.push(node.value);
    },
    TemplateLiteral(node) {
      if (!needles.has(node)) written.push(...node.quasis.map(({ value }) => value.cooked));
    },
  }).visit(program);
  return { file, text, written, tags, searches, constants, exported, imported, errorNames };
}

/** True for `new ClusterError(…)` and `removedError()`. */
function buildsError(node): boolean {
  return /Error$/.test(node?.callee?.name ?? "");
}

/** @param errors the variables that hold an error which the file has built */
function isBuiltMessage({ object, property }, errors): boolean {
  return property?.name === "message" && (buildsError(object) || errors.has(object.name));
}

/** Returns the texts that an expression can stand for, as far as constants tell. */
function textsOf(node, constantOf): string[] {
  const inner = (one) => textsOf(one, constantOf);
  switch (node?.type) {
    case "Literal":
      if (node.regex) return [node.regex.pattern.replaceAll(/\\[a-z]|\[(\\.|[^\]])*\]/gi, "|")];
      return typeof node.value === "string" ? [node.value] : [];
    case "TemplateLiteral":
      return [...node.quasis.map(({ value }) => value.cooked), ...node.expressions.flatMap(inner)];
    case "Identifier":
      return inner(constantOf(node.name));
    case "TSAsExpression":
    case "TSSatisfiesExpression":
      return inner(node.expression);
    case "MemberExpression": {
      let table = constantOf(node.object.name);
      while (table?.expression) table = table.expression;
      return (table?.properties ?? [])
        .filter(({ key }) => node.computed || key?.name === node.property.name)
        .flatMap(({ value }) => inner(value));
    }
    default:
      return [];
  }
}

/** Returns "err" for `task.status.err ?? ""`, and "message" for `messageOf(error)`. */
function nameOf(node): string {
  if (node?.callee?.name === "messageOf") return "message";
  const inner = node?.expression ?? node?.left;
  return inner ? nameOf(inner) : (node?.property?.name ?? node?.name ?? "");
}
