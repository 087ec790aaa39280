/**
 * Masks the values outside a Secret whose name suggests one, such as the variable `DB_PASSWORD` or a line
 * `token: …` in a ConfigMap. A name is only a hint, so this errs towards hiding.
 */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, mapValues, stringAt, type Value } from "../fieldpath/value.ts";
import { harmlessTexts, secretNamePattern } from "./commandValues.ts";
import { containsMaskToken, type KeyedHashFunction, maskLine, maskText } from "./tokens.ts";

/** What the names above a value say of it. A `reference` names another object or an image. */
type Secrecy = "secret" | "reference" | "plain";

const referenceNamePattern = /^(?:image|imagePullSecrets|secretName|topologyKey|tolerations|matchExpressions)$|Ref$/;

export function maskLikelySecrets(value: Value, path: FieldPath, digest: KeyedHashFunction): Value {
  const names = path.flatMap((step, index) => {
    if (step.kind !== "field") return [];
    const item = path[index - 1];
    return step.name === "value" && item?.kind === "key" ? item.keys.map((key) => String(key.value)) : step.name;
  });
  return maskValue(value, names.reduce(judgeName, "plain"), digest);
}

function judgeName(parent: Secrecy, name: string): Secrecy {
  if (referenceNamePattern.test(name) || (parent === "reference" && name === "key")) return "reference";
  return secretNamePattern.test(name) ? "secret" : parent;
}

function maskValue(value: Value, secrecy: Secrecy, digest: KeyedHashFunction): Value {
  if (isMap(value))
    return mapValues(value, (child, key) => {
      const name = key === "value" ? (stringAt(value, "name") ?? key) : key;
      return maskValue(child, judgeName(secrecy, name), digest);
    });
  if (isList(value))
    return value.map((item, index) => maskValue(item, isSecretFlag(value[index - 1]) ? "secret" : secrecy, digest));
  if (secrecy === "reference" || harmlessTexts.includes(String(value)) || containsMaskToken(value)) return value;
  if (secrecy === "secret") return maskText(String(value), digest);
  return typeof value === "string" ? maskLines(value, digest) : value;
}

/** Whether an argument is a flag such as `--password`, whose value is the next argument. */
function isSecretFlag(argument: Value | undefined): boolean {
  return typeof argument === "string" && /^-[\w.-]+$/.test(argument) && secretNamePattern.test(argument);
}

/** Masks what follows a secret's name or a login in each line, and the lines that belong to such a name. */
function maskLines(text: string, digest: KeyedHashFunction): string {
  let secretIndentation = Number.POSITIVE_INFINITY;
  let isInPemBlock = false;
  const lines = text.split("\n").map((line) => {
    const indentation = line.search(/\S/);
    if (indentation < 0) return line;
    if (line.includes("-----")) isInPemBlock = !line.includes("-----END") && line.includes("-----BEGIN");
    const isContinued = isInPemBlock || indentation > secretIndentation;
    const start = isContinued ? indentation : findSecretStart(line);
    if (!isContinued) secretIndentation = start === undefined ? Number.POSITIVE_INFINITY : indentation;
    if (start === undefined || harmlessTexts.includes(line.slice(start).trim())) return line;
    return line.slice(0, start) + maskLine(line.slice(start), digest);
  });
  return lines.join("\n");
}

function findSecretStart(line: string): number | undefined {
  const starts: number[] = [];
  const loginIndex = line.search(/:[^:@/\s]{1,200}@(?!sha256:)/);
  if (loginIndex >= 0) starts.push(loginIndex + 1);
  const nameIndex = line.search(secretNamePattern);
  if (nameIndex >= 0) starts.push(nameIndex + (/^[^\s:=>]*[\s:=>]*/.exec(line.slice(nameIndex))?.[0].length ?? 0));
  return starts.length === 0 ? undefined : Math.min(...starts);
}
