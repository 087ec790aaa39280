/** Names the fields of a plain object. It uses no product code, so a fault there cannot hide from the oracle. */

export interface Field {
  /** As a finding prints it. Everything inside a list without a merge key has the path of that list. */
  readonly path: string;
  /** The position inside such a list, without indexes, so that a moved item is not a changed one. */
  readonly innerPath: string;
  /** The paths around it, nearest first. */
  readonly ancestors: readonly string[];
  readonly container: object;
  readonly key: string;
  readonly value: unknown;
}

const mergeKeys: Readonly<Record<string, string>> = {
  containers: "name",
  env: "name",
  imagePullSecrets: "name",
  initContainers: "name",
  routes: "name",
  volumeMounts: "mountPath",
  volumes: "name",
};

/** What the server and kubectl maintain by themselves. `serviceAccount` mirrors `serviceAccountName`. */
export const derivedPaths: readonly RegExp[] = [
  /^\.status$/,
  /^\.metadata\.(?:creationTimestamp|generation|managedFields|resourceVersion|uid)$/,
  /\/last-applied-configuration$/,
  /\.deprecated\.daemonset\.template\.generation$/,
  /\.spec\.serviceAccount$/,
];

export function isCollection(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

export function listFields(container: unknown, parent?: Field): readonly Field[] {
  if (!isCollection(container)) return [];
  return Object.entries(container).flatMap(([key, value]) => {
    const field = { ...locateChild(parent, key, value), container, key, value };
    return derivedPaths.some((pattern) => pattern.test(field.path)) ? [] : [field, ...listFields(value, field)];
  });
}

function locateChild(
  parent: Field | undefined,
  key: string,
  value: Readonly<Record<string, unknown>>,
): Pick<Field, "path" | "innerPath" | "ancestors"> {
  if (parent === undefined) return { path: `.${key}`, innerPath: "", ancestors: [] };
  const { path, innerPath, ancestors } = parent;
  const mergeKey = mergeKeys[parent.key];
  const itemStep = mergeKey === undefined ? "[]" : `[${mergeKey}=${JSON.stringify(value?.[mergeKey])}]`;
  const step = Array.isArray(parent.value) ? itemStep : `.${key}`;
  return innerPath !== "" || step === "[]"
    ? { path, innerPath: innerPath + step, ancestors }
    : { path: path + step, innerPath, ancestors: [path, ...ancestors] };
}

/** The server stores a Secret's `stringData` as `data`. */
export function toStoredPath(path: string): string {
  return path.replace(/^\.stringData/, ".data");
}

/** The scalars that one version has and the other lacks, by a text that identifies their place and value. */
export function diffScalars(first: object, second: object): ReadonlyMap<string, Field> {
  const [a, b] = [indexScalars(first), indexScalars(second)];
  return new Map([...a, ...b].filter(([id]) => a.has(id) !== b.has(id)));
}

function indexScalars(object: object): ReadonlyMap<string, Field> {
  const scalars = listFields(object).filter(({ value }) => typeof value !== "object");
  return new Map(scalars.map((field) => [`${field.path}${field.innerPath}=${JSON.stringify(field.value)}`, field]));
}
