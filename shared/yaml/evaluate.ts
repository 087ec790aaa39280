/**
 * Evaluates a YAML tree to the value that kubectl sends: resolves scalars, converts keys to strings, and expands
 * aliases and merge keys. Invariant: an alias counts toward the size and depth limits as much as its target does, so an
 * alias bomb fails early. Duplicate keys are reported, and the last one wins.
 * Counterpart in Go: go-yaml v2 decode.go, then sigs.k8s.io/yaml's conversion to JSON.
 */
import { internKey } from "../fieldpath/internKey.ts";
import { maxNestingDepth, type Value } from "../fieldpath/value.ts";
import {
  type CollectionEntry,
  type CollectionNode,
  type ListNode,
  type MapNode,
  resolveAlias,
  type ScalarNode,
  YamlError,
  type YamlNode,
} from "./node.ts";
import { type ResolvedScalar, resolvePlainScalar, resolveTaggedScalar } from "./resolveScalar.ts";

/** A key that a later duplicate in the same map overrides. */
export interface OverriddenDuplicateKey {
  readonly entry: CollectionEntry;
  readonly name: string;
}

/** Evaluates a YAML syntax tree to a value. Throws a YamlError if kubectl would reject the document. */
export function evaluateYaml(root: YamlNode): {
  readonly value: Value;
  readonly overriddenKeys: readonly OverriddenDuplicateKey[];
} {
  const evaluator = new YamlEvaluator();
  const value = evaluator.evaluateNode(root);
  evaluator.assertJsonSerializable(value);
  return { value, overriddenKeys: evaluator.overriddenKeys };
}

class YamlEvaluator {
  readonly overriddenKeys: OverriddenDuplicateKey[] = [];
  /** The node count and height of each anchored collection; undefined while its evaluation is in progress. */
  private readonly sizesByCollection: Map<
    CollectionNode,
    { readonly nodeCount: number; readonly height: number } | undefined
  > = new Map();
  private nodeCount = 0;
  /** The greatest nesting height so far in the current collection. */
  private maxNestingHeight = 0;
  private aliasedNodeCount = 0;
  /**
   * The errors of maps with a key that JSON cannot represent. An error is thrown only if the final value contains its
   * map, which a later duplicate key may have replaced.
   */
  private readonly keyErrorsByMap: Map<Value, YamlError> = new Map();
  /** The most recently evaluated scalar that is infinite or NaN, which JSON cannot represent. */
  private lastNonFiniteNode: ScalarNode | undefined;

  evaluateNode(node: YamlNode): Value {
    this.nodeCount++;
    if (node.kind === "alias") return this.evaluateAlias(node, node.target);
    if (node.kind === "scalar") return this.evaluateScalar(node);
    return this.evaluateCollection(node);
  }

  assertJsonSerializable(value: Value): void {
    if (this.keyErrorsByMap.size === 0 && this.lastNonFiniteNode === undefined) return;
    const keyError = this.keyErrorsByMap.get(value);
    if (keyError !== undefined) throw keyError;
    if (typeof value === "number" && !Number.isFinite(value) && this.lastNonFiniteNode !== undefined)
      throw createBadValueError(this.lastNonFiniteNode, "infinity and NaN cannot be converted to JSON");
    if (value instanceof Map || Array.isArray(value))
      for (const item of value.values()) this.assertJsonSerializable(item);
  }

  private evaluateCollection(node: CollectionNode): Value {
    const nodeCountBefore = this.nodeCount;
    const heightBefore = this.maxNestingHeight;
    this.maxNestingHeight = 0;
    if (node.anchor !== undefined) this.sizesByCollection.set(node, undefined);
    const value = node.kind === "map" ? this.evaluateMap(node) : this.evaluateList(node);
    const height = this.maxNestingHeight + 1;
    if (height > maxNestingDepth)
      throw new YamlError(
        "too-deep",
        `with its aliases this nests deeper than ${maxNestingDepth} levels`,
        node.start,
        node.start + 1,
      );
    if (node.anchor !== undefined)
      this.sizesByCollection.set(node, { nodeCount: this.nodeCount - nodeCountBefore, height });
    this.maxNestingHeight = Math.max(heightBefore, height);
    return value;
  }

  private evaluateAlias(alias: YamlNode, target: YamlNode): Value {
    if (target.kind !== "map" && target.kind !== "list") {
      this.countAliasedNodes(alias, 1);
      return this.evaluateNode(target);
    }
    const size = this.sizesByCollection.get(target);
    if (size === undefined || target.value === undefined)
      throw new YamlError("bad-value", "this alias refers to the anchor that contains it", alias.start, alias.end);
    this.nodeCount += size.nodeCount + 1;
    this.countAliasedNodes(alias, size.nodeCount + 1);
    this.maxNestingHeight = Math.max(this.maxNestingHeight, size.height);
    return target.value;
  }

  /**
   * Counts nodes that come from an alias, and throws if their share of the document is too high. The limit falls from
   * 99% for a small document to 10% for one with four million nodes.
   */
  private countAliasedNodes(alias: YamlNode, addedNodeCount: number): void {
    this.aliasedNodeCount += addedNodeCount;
    const maxAliasRatio = Math.min(Math.max(0.99 - (0.89 * (this.nodeCount - 400_000)) / 3_600_000, 0.1), 0.99);
    if (this.aliasedNodeCount > 100 && this.nodeCount > 1000 && this.aliasedNodeCount > maxAliasRatio * this.nodeCount)
      throw new YamlError(
        "excessive-aliasing",
        "aliases make up nearly all of this document: kubectl refuses it",
        alias.start,
        alias.end,
      );
  }

  private evaluateList(node: ListNode): Value {
    const items: Value[] = [];
    for (const entry of node.entries) items.push(this.evaluateNode(entry.value));
    node.value = items;
    return items;
  }

  private evaluateMap(node: MapNode): Value {
    const map = new Map<string, Value>();
    // Built only at the first repeated key, which few maps have.
    let entriesByKey: Map<string | undefined, CollectionEntry> | undefined;
    for (const entry of node.entries) {
      const key = entry.key as YamlNode;
      entry.merge = isYamlMergeKey(key);
      if (entry.merge) {
        this.applyMergeKey(entry.value, map);
        continue;
      }
      const name = internKey(this.evaluateKey(key, map));
      if (entriesByKey === undefined && map.has(name))
        entriesByKey = new Map(
          node.entries.slice(0, node.entries.indexOf(entry)).map((earlierEntry) => [earlierEntry.name, earlierEntry]),
        );
      const overriddenEntry = entriesByKey?.get(name);
      if (overriddenEntry !== undefined) this.overriddenKeys.push({ entry: overriddenEntry, name });
      entry.name = name;
      entriesByKey?.set(name, entry);
      map.set(name, this.evaluateNode(entry.value));
    }
    node.value = map;
    return map;
  }

  /** A `<<` merge overrides earlier keys and is overridden by later ones. Among several merged maps, the first wins. */
  private applyMergeKey(source: YamlNode, targetMap: Map<string, Value>): void {
    const target = resolveAlias(source);
    const sources = source.kind === "list" ? source.entries.map((entry) => entry.value).reverse() : [source];
    if (source.kind !== "list" && target.kind !== "map")
      throw createBadValueError(source, "only a map, or a list of maps, can be merged");
    for (const item of sources) {
      if (resolveAlias(item).kind !== "map")
        throw createBadValueError(item, "only a map, or a list of maps, can be merged");
      const heightBefore = this.maxNestingHeight;
      const value = this.evaluateNode(item) as Map<string, Value>;
      // A merged map's entries become entries of the target map, so it adds one level less of nesting.
      this.maxNestingHeight = Math.max(heightBefore, this.maxNestingHeight - 1);
      const keyError = this.keyErrorsByMap.get(value);
      if (keyError !== undefined) this.keyErrorsByMap.set(targetMap, keyError);
      for (const [name, item] of value) targetMap.set(name, item);
    }
  }

  private evaluateKey(node: YamlNode, map: Map<string, Value>): string {
    this.nodeCount++;
    const scalar = resolveAlias(node);
    if (scalar.kind !== "scalar") throw createBadValueError(node, "a map or list cannot be a key");
    if (node.kind === "alias") {
      this.nodeCount++;
      this.countAliasedNodes(node, 1);
    }
    const resolvedKey = resolveScalarNode(scalar);
    if (typeof resolvedKey === "string") return resolvedKey;
    if (typeof resolvedKey === "boolean") return String(resolvedKey);
    if (resolvedKey === null || resolvedKey.goType === "uint64") {
      this.keyErrorsByMap.set(
        map,
        createBadValueError(node, resolvedKey === null ? "null cannot be a key" : "this number is too large for a key"),
      );
      return "";
    }
    return resolvedKey.goType === "int64" ? resolvedKey.integer.toString() : formatFloatKey(resolvedKey.number);
  }

  private evaluateScalar(node: ScalarNode): Value {
    if (node.style === "json") return parseJsonNumber(node);
    const resolvedScalar = resolveScalarNode(node);
    if (resolvedScalar === null || typeof resolvedScalar !== "object") return resolvedScalar;
    if (resolvedScalar.goType === "uint64") return resolvedScalar.number;
    if (resolvedScalar.goType === "int64")
      return Number.isSafeInteger(resolvedScalar.number) ? resolvedScalar.number : resolvedScalar.integer;
    if (!Number.isFinite(resolvedScalar.number)) this.lastNonFiniteNode = node;
    // kubectl converts YAML to JSON, which prints a large whole-number float without a fraction. The number is then
    // parsed back as an int64 if it fits.
    const isLargeInteger =
      Number.isInteger(resolvedScalar.number) &&
      !Number.isSafeInteger(resolvedScalar.number) &&
      Math.abs(resolvedScalar.number) < 2 ** 63;
    return isLargeInteger ? BigInt(String(resolvedScalar.number)) : resolvedScalar.number;
  }
}

function resolveScalarNode(node: ScalarNode): ResolvedScalar {
  if (node.tag === undefined)
    return node.style === "plain" || node.style === "absent" ? resolvePlainScalar(node.text) : node.text;
  const resolvedScalar = resolveTaggedScalar(node.text, node.tag);
  if (resolvedScalar === undefined)
    throw createBadValueError(node, `this is not a valid ${node.tag.replace(/^tag:yaml\.org,2002:/, "!!")}`);
  return resolvedScalar;
}

function parseJsonNumber(node: ScalarNode): Value {
  const value = Number(node.text);
  if (!Number.isFinite(value)) throw createBadValueError(node, "this number is too large");
  if (Number.isSafeInteger(value) || !/^-?\d+$/.test(node.text)) return value;
  const integer = BigInt(node.text);
  return BigInt.asIntN(64, integer) === integer ? integer : value;
}

function isYamlMergeKey(key: YamlNode): boolean {
  return (
    key.kind === "scalar" &&
    key.text === "<<" &&
    (key.tag === mergeTag || key.tag === "!" || (key.tag === undefined && key.style === "plain"))
  );
}

const mergeTag = "tag:yaml.org,2002:merge";

/** Formats a float map key as Go does: the shortest decimal that parses back to the same float32. */
function formatFloatKey(number: number): string {
  if (Number.isNaN(number)) return ".nan";
  const float32Value = Math.fround(number);
  if (!Number.isFinite(float32Value)) return float32Value > 0 ? ".inf" : "-.inf";
  if (float32Value === 0) return Object.is(number, -0) ? "-0" : "0";
  let digitCount = 1;
  while (Math.fround(Number(float32Value.toPrecision(digitCount))) !== float32Value) digitCount++;
  const [mantissa = "", exponent = "0"] = float32Value.toExponential(digitCount - 1).split("e");
  const power = Number(exponent);
  if (power >= -4 && power < 6) return float32Value.toFixed(Math.max(digitCount - 1 - power, 0));
  const sign = power < 0 ? "-" : "+";
  return `${mantissa}e${sign}${String(Math.abs(power)).padStart(2, "0")}`;
}

function createBadValueError(node: YamlNode, message: string): YamlError {
  return new YamlError("bad-value", message, node.start, Math.max(node.end, node.start + 1));
}
