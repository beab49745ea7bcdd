/**
 * Turns the compiler's types into JSON Schema. The libraries for this job need a second, older
 * TypeScript, and those that read the syntax fail on the inferred types of shared/domain/spec.ts.
 */
import {
  type Checker,
  ElementFlags,
  SymbolFlags,
  type Type,
  TypeFlags,
  type TypeReference,
  type Symbol as TypeSymbol,
} from "typescript/sync";

export interface Schema {
  readonly $ref?: string;
  readonly description?: string;
  readonly type?: "string" | "number" | "boolean" | "null" | "array" | "object";
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly prefixItems?: readonly Schema[];
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema;
}

export interface Field {
  readonly name: string;
  readonly type: Type;
  readonly isOptional: boolean;
  readonly description: string;
}

export const SCHEMAS_PATH = "#/components/schemas/";

const ABSENT = TypeFlags.Undefined | TypeFlags.Never;
/** Without a format, some generators choose 32 bits, which can't hold a time in milliseconds. */
const NUMBER: Schema = { type: "number", format: "double" };

/** Returns the alternatives of a type that JSON can hold. */
export function membersOf(type: Type): readonly Type[] {
  return (type.isUnionType() ? type.getTypes() : [type]).filter(({ flags }) => !(flags & ABSENT));
}

const keyOf = (members: readonly Type[]): string => members.map(({ id }) => id).join();

export function described<Value extends object>(value: Value, description: string): Value {
  return description === "" ? value : { description, ...value };
}

export class SchemaWriter {
  /** The schemas that the results of `schemaOf` refer to. */
  readonly named: Map<string, Schema> = new Map();
  readonly #checker: Checker;
  readonly #aliases = new Map<string, TypeSymbol>();
  readonly #owners = new Map<string, TypeSymbol>();

  /** @param aliases give names to unions and to inferred types, whose names the compiler forgets */
  constructor(checker: Checker, aliases: readonly TypeSymbol[]) {
    this.#checker = checker;
    for (const alias of aliases.toReversed()) {
      this.#aliases.set(keyOf(membersOf(checker.getDeclaredTypeOfSymbol(alias))), alias);
    }
  }

  fieldsOf(type: Type): readonly Field[] {
    const symbols = this.#checker.getPropertiesOfType(type);
    const types = this.#checker.getTypeOfSymbol(symbols);
    return symbols.flatMap((symbol, index) => {
      const type = types[index];
      if (type === undefined) throw new Error(`${symbol.name} has no type`);
      const members = membersOf(type);
      if (members.length === 0) return [];
      const mayBeUndefined = type.isUnionType() && type.getTypes().length > members.length;
      const isOptional = mayBeUndefined || (symbol.flags & SymbolFlags.Optional) !== 0;
      return [{ name: symbol.name, type, isOptional, description: this.#commentOf(symbol) }];
    });
  }

  /** @param place says in an error where the type is used */
  schemaOf(members: readonly Type[], place: string): Schema {
    const symbol = this.#symbolOf(members);
    if (symbol === undefined) return this.#unionOf(members, place);
    const tag = symbol.getJsDocTags(this.#checker).find(({ name }) => name === "schema");
    const name = tag?.text?.trim() ?? symbol.name;
    const owner = this.#owners.get(name);
    if (owner === undefined) {
      this.#owners.set(name, symbol);
      this.named.set(name, described(this.#unionOf(members, name), this.#commentOf(symbol)));
    } else if (owner.id !== symbol.id) {
      const files = [owner, symbol].map(({ declarations }) => declarations[0]?.path).join(" and ");
      throw new Error(`${files} both have a type ${name}: give the new one a tag \`@schema NAME\``);
    }
    return { $ref: SCHEMAS_PATH + name };
  }

  /** Only objects with fields, and unions of them, get a name. */
  #symbolOf(members: readonly Type[]): TypeSymbol | undefined {
    const [first] = members;
    if (first === undefined || !members.every((type) => this.#hasFields(type))) return undefined;
    if (members.length === 1) {
      if (first.isClassOrInterface()) return first.getSymbol();
      const own = first.getAliasTypeArguments().length === 0 ? first.getAliasSymbol() : undefined;
      if (own !== undefined) return own;
    }
    return this.#aliases.get(keyOf(members));
  }

  #hasFields(type: Type): boolean {
    if (type.isIntersectionType()) return type.getTypes().every((part) => part.isObjectType());
    if (!type.isObjectType() || this.#checker.isArrayLikeType(type)) return false;
    return this.#checker.getPropertiesOfType(type).length > 0;
  }

  #unionOf(members: readonly Type[], place: string): Schema {
    const [first] = members;
    if (first !== undefined && members.length === 1) return this.#shapeOf(first, place);
    const objects = members.filter((type) => this.#hasFields(type));
    // In `Reason | null`, the union `Reason` keeps its name.
    const groups =
      objects.length < members.length && this.#symbolOf(objects) !== undefined
        ? [objects, ...members.filter((type) => !objects.includes(type)).map((type) => [type])]
        : members.map((type) => [type]);
    const [only, ...others] = merged(groups.map((group) => this.schemaOf(group, place)));
    if (only === undefined) throw new Error(`${place}: the type has no value`);
    return others.length === 0 ? only : { anyOf: [only, ...others] };
  }

  #shapeOf(type: Type, place: string): Schema {
    const { flags } = type;
    if (type.isStringLiteralType()) return { type: "string", enum: [type.value] };
    if (type.isNumberLiteralType()) return { type: "number", enum: [type.value] };
    if (type.isBooleanLiteralType()) return { type: "boolean", enum: [type.value] };
    if (flags & TypeFlags.StringLike) return { type: "string" };
    if (flags & TypeFlags.Number) return NUMBER;
    if (flags & TypeFlags.Null) return { type: "null" };
    if (flags & TypeFlags.Unknown) return {};
    if (flags & TypeFlags.NonPrimitive) return { type: "object", additionalProperties: {} };
    if (type.isIntersectionType()) {
      // A branded id is a string or a number on the wire.
      const primitive = type.getTypes().find((part) => part.flags & TypeFlags.Primitive);
      return primitive ? this.#shapeOf(primitive, place) : this.#objectOf(type, place);
    }
    if (type.isTypeReference() && this.#checker.isArrayLikeType(type)) {
      return this.#arrayOf(type, place);
    }
    if (type.isObjectType() && !(Number(type.getSymbol()?.flags) & NO_DOCUMENT)) {
      return this.#objectOf(type, place);
    }
    throw new Error(`${place}: JSON can't hold the type ${this.#checker.typeToString(type)}`);
  }

  #arrayOf(type: TypeReference, place: string): Schema {
    const items = this.#checker
      .getTypeArguments(type)
      .map((item) => this.schemaOf(membersOf(item), `${place}[]`));
    const target = type.getTarget();
    if (!target.isTupleTypeTarget()) return { type: "array", items: items[0] };
    const minItems = target.elementFlags.filter((flag) => flag === ElementFlags.Required).length;
    const prefixItems = items.slice(0, target.fixedLength);
    const rest = items[target.fixedLength];
    const end = rest === undefined ? { maxItems: items.length } : { items: rest };
    return { type: "array", ...(prefixItems.length > 0 && { prefixItems }), minItems, ...end };
  }

  #objectOf(type: Type, place: string): Schema {
    const fields = this.fieldsOf(type);
    const properties = fields.map(({ name, type, description }) => [
      name,
      described(this.schemaOf(membersOf(type), `${place}.${name}`), description),
    ]);
    const required = fields.filter(({ isOptional }) => !isOptional).map(({ name }) => name);
    const [index] = this.#checker.getIndexInfosOfType(type);
    const values = index === undefined ? [] : membersOf(index.valueType);
    return {
      type: "object",
      ...(fields.length > 0 && { properties: Object.fromEntries(properties) }),
      ...(required.length > 0 && { required }),
      ...(values.length > 0 && { additionalProperties: this.schemaOf(values, `${place}.*`) }),
    };
  }

  #commentOf(symbol: TypeSymbol): string {
    return symbol.getDocumentationComment(this.#checker).replaceAll(/\s+/g, " ").trim();
  }
}

/** The symbols of functions, and of objects with a constructor, such as a `Map`. */
const NO_DOCUMENT = SymbolFlags.Method | SymbolFlags.Class | SymbolFlags.Variable;

/** Joins the literals of one type, and the objects that differ only in their `kind`. */
function merged(alternatives: readonly Schema[]): readonly Schema[] {
  const valuesOf = (schema: Schema) => (schema.properties?.["kind"] ?? schema).enum;
  const withValues = (schema: Schema, values: readonly unknown[]): Schema => {
    const kind = schema.properties?.["kind"];
    if (kind !== undefined) {
      return { ...schema, properties: { ...schema.properties, kind: withValues(kind, values) } };
    }
    const isAnyBoolean = values.includes(true) && values.includes(false);
    return isAnyBoolean ? { type: "boolean" } : { ...schema, enum: values };
  };
  const groups = new Map<string, Schema>();
  for (const schema of alternatives) {
    const values = valuesOf(schema);
    const key = JSON.stringify(values === undefined ? schema : withValues(schema, []));
    const earlier = valuesOf(groups.get(key) ?? {}) ?? [];
    groups.set(key, values === undefined ? schema : withValues(schema, [...earlier, ...values]));
  }
  return [...groups.values()];
}
